/** The paths `sign` and `verify`. */

import { goQuote, HASHES, weakString } from '@fourtwelve/vault-sdk/formats'
import {
  fieldsOf,
  readBool,
  readInt,
  readString,
  withoutEffect,
  type FieldValues,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import {
  checkBatchSize,
  readBatch,
  readLooseItems,
  readMaps,
  toTexts,
  runItems,
  showOnlyResult,
  showResults,
  type LooseItem,
} from './batch.ts'
import { attempt, decodeBase64, decodeContext, fail, Failure, reject, valueOr } from './failure.ts'
import { DEFAULT_HASH, verifyHmacs } from './hmac.ts'
import { canSign, KEY_TYPES } from './key-types.ts'
import { parseInteger, type Key } from './key.ts'
import { onAnyNode, rsaBitsIfDue } from './rotation.ts'
import { sign, verify, type SignatureOptions } from './signer.ts'
import { NO_ENTERPRISE_KEYS } from './enterprise-keys.ts'

const COMMON_FIELDS = {
  name: readString,
  input: readString,
  context: readString,
  batch_input: readBatch,
  urlalgorithm: readString,
  hash_algorithm: readString,
  algorithm: readString,
  prehashed: readBool,
  signature_algorithm: readString,
  marshaling_algorithm: readString,
  salt_length: readString,
  signature_context: readString,
} as const
const SIGN_FIELDS = { ...COMMON_FIELDS, key_version: readInt } as const
const VERIFY_FIELDS = {
  ...COMMON_FIELDS,
  signature: readString,
  hmac: readString,
  cmac: withoutEffect(readString, NO_ENTERPRISE_KEYS),
  mac_length: withoutEffect(readInt, NO_ENTERPRISE_KEYS),
} as const

type CommonValues = FieldValues<typeof COMMON_FIELDS>

export const SIGNATURE_PATHS: readonly PathSpec[] = [
  {
    path: 'sign/:name/:urlalgorithm?',
    fields: SIGN_FIELDS,
    newRsaBits: rsaBitsIfDue,
    operations: { write: onAnyNode(signItems) },
  },
  {
    path: 'verify/:name/:urlalgorithm?',
    fields: VERIFY_FIELDS,
    newRsaBits: rsaBitsIfDue,
    operations: { write: onAnyNode(verifyItems) },
  },
]

function signItems(request: PluginContext, key: Key | undefined): Outcome {
  const { data, crypto } = request
  const given = fieldsOf(data, SIGN_FIELDS)
  const { input = '', context, signature_context, batch_input: batch, key_version: version = 0 } = given
  const options = readOptions(given)
  if (key === undefined) reject('signing key not found')
  checkKey(request, key, options)
  const items: readonly LooseItem[] =
    batch === undefined ? [{ input, context, signature_context }] : readLooseItems(batch)
  checkBatchSize(items, key)
  const results = runItems(items, (item) => {
    const input = decodeBase64(item['input'] ?? reject('missing input'), (error) => `unable to decode input: ${error}`)
    const derivation = decodeContext(item['context'])
    checkPure(request, key, item, options, '')
    const signed = attempt(() => sign(crypto, key, version, { input, derivation }, options))
    const { signature, number, publicKey } = signed instanceof Failure ? fail(signed.message) : signed
    const field = batch === undefined ? 'public_key' : 'publickey'
    return { signature, key_version: number, ...(publicKey !== undefined && { [field]: publicKey }) }
  })
  if (batch === undefined) return showOnlyResult(results)
  return { kind: 'data', data: showResults(items, results, { key_version: 0 }) }
}

function verifyItems(request: PluginContext, key: Key | undefined): Outcome {
  const { data } = request
  const given = fieldsOf(data, VERIFY_FIELDS)
  const { input = '', context, signature_context, signature, hmac, cmac, batch_input: batch } = given
  const proof = signature !== undefined ? { signature } : hmac !== undefined ? { hmac } : { cmac }
  const maps = batch === undefined ? null : readMaps(batch, reject)
  const items: readonly LooseItem[] = maps?.map(toTexts) ?? [{ input, context, signature_context, ...proof }]
  const kind = findKindOfProof(items, batch !== undefined)
  if (kind === 'cmac') reject('not simulated: CMAC in transit')
  if (kind === 'hmac') {
    const algorithm = given.urlalgorithm ?? given.hash_algorithm ?? given.algorithm ?? DEFAULT_HASH
    return verifyHmacs(key, algorithm, { input, hmac }, batch)
  }
  const options = readOptions(given)
  if (key === undefined) reject('signature verification key not found')
  checkKey(request, key, options)
  checkBatchSize(items, key)
  const results = runItems(items, (item, at) => {
    const start = 'failed to parse item: '
    for (const [field, name] of Object.entries(VERIFIED_TEXTS))
      valueOr(weakString('', maps?.[at]?.[field] ?? null), (error) =>
        reject(`${start}failed to parse ${name}: ${error}`),
      )
    const message = {
      input: decodeBase64(item['input'], (error) => `${start}failed to parse input: ${error}`),
      derivation: decodeBase64(item['context'], (error) => `${start}failed to parse context: ${error}`),
    }
    checkPure(request, key, item, options, start)
    return { valid: verify(key, item['signature'] ?? '', message, options) }
  })
  if (batch === undefined) return showOnlyResult(results)
  return { kind: 'data', data: showResults(items, results, { valid: false }) }
}

/** The fields of an item that must be convertible to text, with their names in Vault's errors. */
const VERIFIED_TEXTS = { input: 'input', context: 'context', signature: 'signature as a string' } as const

const PROOFS = ['signature', 'hmac', 'cmac'] as const
const ANY_PROOF = "'signature', 'hmac' or 'cmac'"

function findKindOfProof(items: readonly LooseItem[], isBatch: boolean): (typeof PROOFS)[number] {
  const kinds = items.map((item) => PROOFS.find((name) => item[name] !== undefined))
  const [kind, other] = PROOFS.filter((name) => kinds.includes(name))
  if (other !== undefined) reject(`elements of batch_input must all provide either ${ANY_PROOF}`)
  if (kind === undefined)
    reject(isBatch ? `no batch_input elements have ${ANY_PROOF}` : `missing one of ${ANY_PROOF} arguments to verify`)
  if (kinds.includes(undefined)) reject(`some elements of batch_input are missing '${kind}'`)
  return kind
}

function readOptions(given: CommonValues): SignatureOptions {
  const { hash_algorithm: field = DEFAULT_HASH, marshaling_algorithm: marshaling = 'asn1' } = given
  // The deprecated `algorithm` counts only where `hash_algorithm` is given and empty.
  const name = [given.urlalgorithm, field, given.algorithm].find((one) => (one ?? '') !== '') ?? DEFAULT_HASH
  const hash = name === 'none' ? null : (HASHES.get(name) ?? reject(`invalid hash algorithm ${goQuote(name)}`))
  if (marshaling !== 'asn1' && marshaling !== 'jws') reject(`invalid marshaling type ${goQuote(marshaling)}`)
  const { prehashed: isPrehashed = false, signature_algorithm: scheme = '', salt_length: salt = 'auto' } = given
  const saltLength = parseSaltLength(salt.toLowerCase())
  return { hash, isPrehashed, isJws: marshaling === 'jws', scheme: scheme === '' ? 'pss' : scheme, saltLength }
}

function parseSaltLength(text: string): SignatureOptions['saltLength'] {
  if (text === 'auto' || text === 'hash') return text
  const length = parseInteger(text) ?? reject(`salt length neither 'auto', 'hash', nor an int: ${text}`)
  if (length < -1) reject(`salt length is invalid: ${length}`)
  return length === 0 ? 'auto' : length === -1 ? 'hash' : length
}

function checkKey(request: PluginContext, key: Key, { hash, isPrehashed, scheme }: SignatureOptions): void {
  if (!canSign(KEY_TYPES[key.type])) reject(`key type ${key.type} does not support signing`)
  // OpenBao checks the hash only for keys that use one (its `path_sign_verify.go`).
  if (key.type === 'ed25519' && request.isAmong('openbao')) return
  if (hash === null && (!isPrehashed || scheme !== 'pkcs1v15'))
    reject('hash_algorithm=none requires both prehashed=true and signature_algorithm=pkcs1v15')
}

/**
 * Refuses the options of Ed25519ph and Ed25519ctx, which Vault Enterprise has since 1.19. Earlier versions and OpenBao
 * ignore them (https://github.com/hashicorp/vault/pull/28838). The spelling is that of the Community edition.
 */
function checkPure(request: PluginContext, key: Key, item: LooseItem, options: SignatureOptions, prefix: string): void {
  if (key.type !== 'ed25519' || !request.isAmong([1, 19])) return
  const hasContext = (item['signature_context'] ?? '') !== ''
  if (request.isEnterprise) {
    if (options.isPrehashed || hasContext) reject('not simulated: Ed25519ph and Ed25519ctx')
    return
  }
  const start = `${prefix}failed to parse batch item: only Pure Ed25519 signatures supported,`
  if (options.isPrehashed) reject(`${start} prehashed must be false`)
  if (hasContext) reject(`${start} signature_context must be empty`)
  if (options.hash === HASHES.get('sha2-512')) reject(`${start} hash_alogithm should not be set`)
}
