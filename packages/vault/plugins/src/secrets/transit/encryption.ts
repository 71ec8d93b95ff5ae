/** The paths `encrypt`, `decrypt`, `rewrap` and `datakey`. */

import { base64, type JsonObject } from '@fourtwelve/protocol'
import {
  fieldsOf,
  readBool,
  readInt,
  readString,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type RequestPreview,
} from '@fourtwelve/vault-sdk'
import {
  checkBatchSize,
  readBatch,
  readRewrapItems,
  readStrictItems,
  runItems,
  showOnlyResult,
  showResults,
  type CipherItem,
  type ItemResult,
} from './batch.ts'
import { decrypt, encrypt, type CipherOptions } from './cipher.ts'
import { isUpsertDisabled } from './config.ts'
import { attempt, decodeBase64, decodeContext, fail, Failure, reject } from './failure.ts'
import { canEncrypt, DEFAULT_KEY_TYPE, isKeyType, KEY_TYPES, rsaBitsOf } from './key-types.ts'
import { chooseVersion, type Key } from './key.ts'
import { createKey, findKey, isRotationDue, onAnyNode, rsaBitsIfDue } from './rotation.ts'

const COMMON_FIELDS = { name: readString, context: readString, nonce: readString } as const
const CIPHER_FIELDS = {
  ...COMMON_FIELDS,
  associated_data: readString,
  padding_scheme: readString,
  batch_input: readBatch,
  partial_failure_response_code: readInt,
} as const
const ENCRYPT_FIELDS = {
  ...CIPHER_FIELDS,
  plaintext: readString,
  key_version: readInt,
  type: readString,
  convergent_encryption: readBool,
} as const
const DECRYPT_FIELDS = { ...CIPHER_FIELDS, ciphertext: readString } as const
const REWRAP_FIELDS = {
  ...COMMON_FIELDS,
  ciphertext: readString,
  key_version: readInt,
  batch_input: readBatch,
  decrypt_padding_scheme: readString,
  encrypt_padding_scheme: readString,
} as const
const DATA_KEY_FIELDS = {
  ...COMMON_FIELDS,
  plaintext: readString,
  bits: readInt,
  key_version: readInt,
  padding_scheme: readString,
} as const

const createsKey = (request: Omit<RequestPreview, 'body'>): boolean =>
  findKey(request) === undefined && !isUpsertDisabled(request.storage)

export const ENCRYPTION_PATHS: readonly PathSpec[] = [
  {
    path: 'encrypt/:name',
    fields: ENCRYPT_FIELDS,
    exists: (context) => findKey(context) !== undefined,
    newRsaBits: (request) => (createsKey(request) ? rsaBitsOf(request.body?.['type']) : rsaBitsIfDue(request)),
    operations: {
      write: { ...onAnyNode(encryptItems), writesIf: (context) => createsKey(context) || isRotationDue(context) },
    },
  },
  {
    path: 'decrypt/:name',
    fields: DECRYPT_FIELDS,
    newRsaBits: rsaBitsIfDue,
    operations: { write: onAnyNode(decryptItems) },
  },
  {
    path: 'rewrap/:name',
    fields: REWRAP_FIELDS,
    newRsaBits: rsaBitsIfDue,
    operations: { write: onAnyNode(rewrapItems) },
  },
  {
    path: 'datakey/:plaintext/:name',
    fields: DATA_KEY_FIELDS,
    newRsaBits: rsaBitsIfDue,
    operations: { write: onAnyNode(createDataKey) },
  },
]

const NO_KEY = 'encryption key not found'
const NO_CIPHERTEXT = 'missing ciphertext to decrypt'
/** Only convergent keys of Vault 0.6.1 took a nonce. */
const NO_NONCE = 'provided nonce not allowed for this key'

function encryptItems(context: PluginContext, existing: Key | undefined): Outcome {
  const given = fieldsOf(context.data, ENCRYPT_FIELDS)
  if (given.batch_input === undefined && given.plaintext === undefined) reject('missing plaintext to encrypt')
  const items = given.batch_input === undefined ? [given] : readStrictItems(given.batch_input, 'plaintext')
  checkContexts(items)
  const key = existing ?? createMissingKey(context, hasContext(items[0]))
  checkBatchSize(items, key)
  const results = runItems<CipherItem>(items, (item, at) => {
    const plain = decodeBase64(item.plaintext)
    const derivation = decodeBase64(item.context)
    if (decodeBase64(item.nonce).length > 0) reject(NO_NONCE)
    return encrypt(context.crypto, key, item.key_version ?? 0, plain, readOptions(key, item, at, derivation))
  })
  return showWithStatus(context, items, results, {})
}

function createMissingKey(context: PluginContext, derived: boolean): Key {
  const { type = DEFAULT_KEY_TYPE, convergent_encryption: convergent = false } = fieldsOf(context.data, ENCRYPT_FIELDS)
  if (convergent && !derived) reject('convergent encryption requires derivation to be enabled, so context is required')
  if (isKeyType(type) && KEY_TYPES[type].kind === 'ecdsa') reject(`key type ${type} not supported for this operation`)
  if (!isKeyType(type) || !canEncrypt(KEY_TYPES[type])) reject(`unknown key type ${type}`)
  return isUpsertDisabled(context.storage) ? reject(NO_KEY) : createKey(context, { type, derived, convergent })
}

function decryptItems(context: PluginContext, key: Key | undefined): Outcome {
  const given = fieldsOf(context.data, DECRYPT_FIELDS)
  if (given.batch_input === undefined && (given.ciphertext ?? '') === '') reject(NO_CIPHERTEXT)
  const items = given.batch_input === undefined ? [given] : readStrictItems(given.batch_input, 'ciphertext')
  checkContexts(items)
  if (key === undefined) reject(NO_KEY)
  checkBatchSize(items, key)
  const results = runItems<CipherItem>(items, (item, at) => {
    const { ciphertext = '' } = item
    if (ciphertext === '') reject(NO_CIPHERTEXT)
    const derivation = decodeBase64(item.context)
    decodeBase64(item.nonce)
    return { plaintext: base64(decrypt(context.crypto, key, ciphertext, readOptions(key, item, at, derivation))) }
  })
  return showWithStatus(context, items, results, { plaintext: '' })
}

function rewrapItems({ data, crypto }: PluginContext, key: Key | undefined): Outcome {
  const given = fieldsOf(data, REWRAP_FIELDS)
  if (given.batch_input === undefined && (given.ciphertext ?? '') === '') reject(NO_CIPHERTEXT)
  const items: readonly CipherItem[] = given.batch_input === undefined ? [given] : readRewrapItems(given.batch_input)
  checkContexts(items)
  if (key === undefined) reject(NO_KEY)
  checkBatchSize(items, key)
  const results = runItems(items, (item, at) => {
    const { ciphertext = '', key_version: version = 0 } = item
    if (ciphertext === '') reject(NO_CIPHERTEXT)
    const derivation = decodeBase64(item.context)
    const hasNonce = decodeBase64(item.nonce).length > 0
    const optionsFor = (field: `${'de' | 'en'}crypt_padding_scheme`): CipherOptions => ({
      derivation,
      isPkcs1: isPkcs1(key, unlessEmpty(item[field]), `'[${at}].${field}'`),
    })
    const before = optionsFor('decrypt_padding_scheme')
    if (hasNonce) reject(NO_NONCE)
    const plain = decrypt(crypto, key, ciphertext, before)
    return encrypt(crypto, key, version, plain, optionsFor('encrypt_padding_scheme'))
  })
  const internal = results.find((result) => result instanceof Failure && result.isInternal)
  if (internal instanceof Failure) throw internal
  return given.batch_input === undefined ? showOnlyResult(results) : { kind: 'data', data: showResults(items, results) }
}

const DATA_KEY_BITS: ReadonlySet<number> = new Set([128, 256, 512])

function createDataKey({ data, crypto }: PluginContext, key: Key | undefined): Outcome {
  const given = fieldsOf(data, DATA_KEY_FIELDS)
  const { plaintext: form, bits = 256, key_version: version = 0 } = given
  if (form !== 'plaintext' && form !== 'wrapped') reject("Invalid path, must be 'plaintext' or 'wrapped'")
  const derivation = decodeContext(given.context)
  const hasNonce = decodeBase64(given.nonce, () => 'failed to base64-decode nonce').length > 0
  if (key === undefined) reject(NO_KEY)
  if (!DATA_KEY_BITS.has(bits)) reject('invalid bit length')
  const plain = crypto.random(bits / 8)
  const options = { derivation, isPkcs1: isPkcs1(key, given.padding_scheme, 'padding_scheme argument') }
  if (hasNonce && KEY_TYPES[key.type].kind === 'symmetric') {
    chooseVersion(key, version, 'encryption')
    reject('nonce provided when not allowed')
  }
  const wrapped = encrypt(crypto, key, version, plain, options)
  if (hasNonce) fail(NO_NONCE)
  return { kind: 'data', data: form === 'plaintext' ? { ...wrapped, plaintext: base64(plain) } : wrapped }
}

const hasContext = (item: CipherItem | undefined): boolean => (item?.context ?? '') !== ''

function checkContexts(items: readonly CipherItem[]): void {
  if (items.some((item) => hasContext(item) !== hasContext(items[0])))
    reject('context should be set either in all the request blocks or in none')
}

/** An error in the options of an item does not change the status of its batch. */
class OptionFailure extends Failure {}

function readOptions(key: Key, item: CipherItem, at: number, derivation: Uint8Array): CipherOptions {
  const { associated_data: associated = '' } = item
  const pkcs1 = attempt(() => {
    const isChosen = isPkcs1(key, unlessEmpty(item.padding_scheme), `'[${at}].padding_scheme'`)
    if (associated !== '' && KEY_TYPES[key.type].kind !== 'symmetric')
      reject(`'[${at}].associated_data' provided for non-AEAD cipher suite ${key.type}`)
    return isChosen
  })
  if (pkcs1 instanceof Failure) throw new OptionFailure(pkcs1.message, false)
  return { derivation, associated, isPkcs1: pkcs1 }
}

const unlessEmpty = (text: string | undefined): string | undefined => (text === '' ? undefined : text)

function isPkcs1(key: Key, scheme: string | undefined, field: string): boolean {
  if (scheme === undefined) return false
  if (scheme !== 'oaep' && scheme !== 'pkcs1v15') reject(`${field} invalid: unknown padding scheme: ${scheme}`)
  if (KEY_TYPES[key.type].kind !== 'rsa')
    reject(`${field} invalid: unsupported key type ${key.type} for padding scheme`)
  return scheme === 'pkcs1v15'
}

/**
 * A batch with failed items gets a 400 or 500, unless the client chose a status for partial success. An `OptionFailure`
 * does not count.
 */
function showWithStatus(
  { data: fields }: PluginContext,
  items: readonly CipherItem[],
  results: readonly ItemResult[],
  failed: JsonObject,
): Outcome {
  const { batch_input: batch, partial_failure_response_code: chosen } = fieldsOf(fields, CIPHER_FIELDS)
  if (batch === undefined) return showOnlyResult(results)
  const data = showResults(items, results, failed)
  const failures = results.filter((result) => result instanceof Failure)
  const counted = failures.filter((failure) => !(failure instanceof OptionFailure))
  if (counted.length === 0) return { kind: 'data', data }
  const status = counted.every(({ isInternal }) => isInternal) ? 500 : 400
  if (chosen === undefined || failures.length === results.length) return { kind: 'data', data, status }
  // A 304 must not have a body.
  if (chosen >= 200 && chosen < 600 && chosen !== 304) return { kind: 'data', data, status: chosen }
  const warning = `invalid HTTP response code override from partial_failure_response_code, reverting to ${status}`
  return { kind: 'data', data, status, warnings: [warning] }
}
