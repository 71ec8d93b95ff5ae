/** A named key as it is stored, and the choice among its versions. All versions are one entry of the log. */

import { fromBase64, type Micros } from '@fourtwelve/protocol'
import type { RsaJwk } from '@fourtwelve/vault-sdk/formats'
import { entriesBelow, entrySizeError, type Entries, type PluginContext } from '@fourtwelve/vault-sdk'
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { fail, reject } from './failure.ts'
import type { KeyTypeName } from './key-types.ts'

export type KeyVersion = {
  readonly created: Micros
  /** In base64: a symmetric key, the scalar of ECDSA, or the seed and the public key of Ed25519. Empty for RSA. */
  readonly secret: string
  /** The HMAC key in base64. */
  readonly hmacKey: string
  /** The public key in PEM, or in base64 for Ed25519. It is empty for a symmetric or HMAC key. */
  readonly publicKey: string
  readonly rsa?: RsaJwk
}

/** When a key was backed up or restored, and its latest version then. */
export type Milestone = { readonly time: Micros; readonly version: number }

export type Key = {
  readonly type: KeyTypeName
  /** The key size in bytes for the type `hmac`, and 0 for other types. */
  readonly size: number
  readonly derived: boolean
  readonly convergent: boolean
  readonly exportable: boolean
  readonly allowPlaintextBackup: boolean
  readonly deletionAllowed: boolean
  /** The period is in seconds, and 0 disables automatic rotation. */
  readonly autoRotatePeriod: number
  readonly latest: number
  readonly minDecryption: number
  /** 0 sets no minimum. */
  readonly minEncryption: number
  /** Versions below this one have been deleted. It is 0 until the key is trimmed. */
  readonly minAvailable: number
  /** The versions by number. Those below `minDecryption` are kept, but cannot be used. */
  readonly versions: Readonly<Record<number, KeyVersion>>
  readonly backedUp?: Milestone
  readonly restored?: Milestone
}

export const KEYS: Entries<Key> = entriesBelow('policy/', 'any')

export const nameOf = ({ params }: Pick<PluginContext, 'params'>): string => params['name'] ?? ''

export function storeKey(context: PluginContext, key: Key, name: string = nameOf(context)): Key {
  const error = entrySizeError(key)
  if (error !== null) fail(error)
  KEYS.store(context, name, key)
  return key
}

export const listUsableVersions = (key: Key): readonly (readonly [string, KeyVersion])[] =>
  Object.entries(key.versions).filter(([number]) => Number(number) >= key.minDecryption)

export const findVersion = (key: Key, number: number): KeyVersion =>
  (number >= key.minDecryption ? key.versions[number] : undefined) ?? reject('no such key version')

export function chooseVersion(key: Key, requested: number, use: 'encryption' | 'signing'): number {
  if (requested === 0) return key.latest
  const start = `requested version for ${use} is`
  if (requested < 0) reject(`${start} negative`)
  if (requested > key.latest) reject(`${start} higher than the latest key version`)
  if (requested < key.minEncryption) reject(`${start} less than the minimum encryption key version`)
  return requested
}

export const bytesOf = (stored: string): Uint8Array => fromBase64(stored) ?? new Uint8Array()

const NO_CONTEXT =
  "missing 'context' for key derivation; the key was created using a derived key, which means additional, " +
  'per-request information must be included in order to perform operations with the key'

/** Returns the start of a version's secret, or `length` bytes for the context if the key is derived. */
export function deriveSecret(key: Key, number: number, context: Uint8Array, length: number): Uint8Array {
  if (key.derived && context.length === 0) reject(NO_CONTEXT)
  const secret = bytesOf(findVersion(key, number).secret)
  return key.derived ? hkdf(sha256, secret, undefined, context, length) : secret.subarray(0, length)
}

const PREFIX = 'vault:v'

export const withVersion = (number: number, encoded: string): string => `${PREFIX}${number}:${encoded}`

/** Splits a text such as `vault:v2:...` into the key version and the rest. */
export function splitVersion(text: string, what: 'ciphertext' | 'signature' | 'HMAC'): readonly [number, string] {
  if (!text.startsWith(PREFIX)) reject(`invalid ${what}${what === 'HMAC' ? ' to verify' : ''}: no prefix`)
  const end = text.indexOf(':', PREFIX.length)
  if (end < 0) reject(`invalid ${what}: wrong number of fields`)
  const number = parseInteger(text.slice(PREFIX.length, end))
  return [number ?? reject(`invalid ${what}: version number could not be decoded`), text.slice(end + 1)]
}

export const parseInteger = (text: string): number | null => (/^[+-]?\d{1,18}$/.test(text) ? Number(text) : null)

/** A standby that has not yet applied a rotation rejects the new version as "too new". */
export function checkVersion(key: Key, number: number, what: 'ciphertext' | 'signature'): void {
  if (number > key.latest) reject(`invalid ${what}: version is too new`)
  if (number < key.minDecryption) reject('ciphertext or signature version is disallowed by policy (too old)')
}
