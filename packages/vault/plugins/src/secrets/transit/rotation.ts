/**
 * New versions of a key. Vault rotates a key that is due in the background. Here the next request that uses the key
 * does it, on the active node.
 */

import { base64, MICROS_PER_SECOND, type CryptoPort } from '@fourtwelve/protocol'
import { generateRsaKey } from '@fourtwelve/vault-sdk/formats'
import type { OperationSpec, Outcome, PluginContext, RequestPreview } from '@fourtwelve/vault-sdk'
import { ed25519 } from '@noble/curves/ed25519.js'
import { concatBytes } from '@noble/hashes/utils.js'
import { fail, reject, respondingToFailure } from './failure.ts'
import { canDerive, KEY_TYPES, rsaBitsOf } from './key-types.ts'
import { KEYS, nameOf, storeKey, type Key, type KeyVersion } from './key.ts'
import { encodeEcPublicKey, encodeRsaPublicKey } from './pem.ts'

const HMAC_KEY_BYTES = 32
export const HMAC_KEY_SIZES = { min: 32, max: 512 } as const
const AUTO_ROTATE_SECONDS_MIN = 3600

export function checkAutoRotatePeriod(seconds: number): void {
  if (seconds !== 0 && seconds < AUTO_ROTATE_SECONDS_MIN)
    reject('auto rotate period must be 0 to disable or at least an hour')
}

const KEY_DEFAULTS: Omit<Key, 'type'> = {
  size: 0,
  derived: false,
  convergent: false,
  exportable: false,
  allowPlaintextBackup: false,
  deletionAllowed: false,
  autoRotatePeriod: 0,
  latest: 0,
  minDecryption: 1,
  minEncryption: 0,
  minAvailable: 0,
  versions: {},
}

export function createKey(context: PluginContext, settings: Pick<Key, 'type'> & Partial<Key>): Key {
  const key = { ...KEY_DEFAULTS, ...settings }
  const type = KEY_TYPES[key.type]
  const unsupported = `convergent encryption not supported for keys of type ${key.type}`
  if (key.derived && !canDerive(type)) fail(`key derivation and ${unsupported}`)
  if (key.convergent && type.kind !== 'symmetric') fail(unsupported)
  if (type.kind === 'hmac' && key.size === 0)
    fail(`invalid key size for HMAC key, must be between ${HMAC_KEY_SIZES.min} and ${HMAC_KEY_SIZES.max} bytes`)
  return rotateKey(context, key)
}

export function rotateKey(context: PluginContext, key: Key): Key {
  const { now, crypto } = context
  const latest = key.latest + 1
  const empty = { created: now, secret: '', publicKey: '', hmacKey: base64(crypto.random(HMAC_KEY_BYTES)) }
  const versions = { ...key.versions, [latest]: { ...empty, ...generate(key, crypto) } }
  return storeKey(context, { ...key, latest, versions })
}

function generate(key: Key, crypto: CryptoPort): Partial<KeyVersion> {
  const type = KEY_TYPES[key.type]
  switch (type.kind) {
    case 'symmetric':
      return { secret: base64(crypto.random(type.bytes)) }
    case 'hmac': {
      const secret = base64(crypto.random(key.size))
      return { secret, hmacKey: secret }
    }
    case 'ecdsa': {
      const secret = type.curve.utils.randomSecretKey(crypto.random(type.curve.lengths.seed ?? 0))
      return { secret: base64(secret), publicKey: encodeEcPublicKey(type, secret) }
    }
    case 'ed25519': {
      const { secretKey, publicKey } = ed25519.keygen(crypto.random(ED25519_SEED_BYTES))
      return { secret: base64(concatBytes(secretKey, publicKey)), publicKey: base64(publicKey) }
    }
    case 'rsa': {
      const rsa = generateRsaKey(crypto, type.bits)
      return { rsa, publicKey: encodeRsaPublicKey(rsa) }
    }
  }
}

export const ED25519_SEED_BYTES = 32

type KeyRequest = Omit<RequestPreview, 'body'>

export const findKey = (request: KeyRequest): Key | undefined => KEYS.get(request.storage, nameOf(request))

export function isRotationDue(request: KeyRequest): boolean {
  const key = findKey(request)
  if (key === undefined || key.autoRotatePeriod === 0) return false
  return request.now - (key.versions[key.latest]?.created ?? 0) >= key.autoRotatePeriod * MICROS_PER_SECOND
}

/**
 * Returns the RSA key size if a rotation is due, or else 0. Every path that calls `onAnyNode` needs this in its
 * `newRsaBits`.
 */
export const rsaBitsIfDue = (request: KeyRequest): number =>
  isRotationDue(request) ? rsaBitsOf(findKey(request)?.type) : 0

/**
 * Defines an operation that any node handles with its own copy of the transit key. If the key's automatic rotation is
 * due, the operation rotates the key first, which is a write and therefore needs the active node.
 */
export const onAnyNode = (
  handle: (context: PluginContext, key: Key | undefined) => Outcome,
): OperationSpec<PluginContext, Outcome> => ({
  on: 'any',
  writesIf: isRotationDue,
  handle: respondingToFailure((context) => {
    const key = findKey(context)
    return handle(context, key !== undefined && isRotationDue(context) ? rotateKey(context, key) : key)
  }),
})

export const onActiveNode = (
  handle: (context: PluginContext, key: Key | undefined) => Outcome,
): OperationSpec<PluginContext, Outcome> => ({
  on: 'active',
  handle: respondingToFailure((context) => handle(context, findKey(context))),
})
