/**
 * A backup in Vault's JSON, so that keys move between a real Vault and this one. Go writes the large numbers of ECDSA
 * and RSA without quotes, and `JSON.parse` would round them, so they are quoted on the way in and out.
 */

import {
  asList,
  asObject,
  base64,
  fromBase64,
  fromUtf8,
  isJsonObject,
  wholeSeconds,
  type JsonObject,
  type JsonValue,
  type Micros,
} from '@fourtwelve/protocol'
import { completeRsaKey, readRsaNumber, parseRfc3339, rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { isName } from '@fourtwelve/vault-sdk'
import { bitLen, bytesToNumberBE } from '@noble/curves/utils.js'
import { fail } from './failure.ts'
import { canDerive, isKeyType, KEY_TYPES } from './key-types.ts'
import { bytesOf, listUsableVersions, type Key, type KeyVersion } from './key.ts'
import { encodeEcPublicKey, encodeRsaPublicKey } from './pem.ts'
import { ED25519_SEED_BYTES, HMAC_KEY_SIZES } from './rotation.ts'
import { showSettings } from './show-key.ts'

const NANOS_PER_SECOND = 1e9
const HKDF = 1
const CONVERGENT_VERSION = 3

/**
 * Marks a large number with `#`, so that `encodeBackup` can remove its quotes. No other string in a backup begins with
 * `#`.
 */
const large = (value: bigint): string => `#${value}`

export function encodeBackup(name: string, key: Key): string {
  const usable = listUsableVersions(key).map(([number, version]) => [number, encodeVersion(key, version)] as const)
  const policy = {
    ...showSettings(key),
    name,
    type: KEY_TYPES[key.type].id,
    keys: Object.fromEntries(usable),
    kdf: key.derived ? HKDF : 0,
    convergent_encryption: key.convergent,
    convergent_version: key.convergent ? -1 : 0,
    archive_version: key.latest,
    archive_min_version: key.minAvailable,
    auto_rotate_period: key.autoRotatePeriod * NANOS_PER_SECOND,
  }
  // The archive begins at `minAvailable`, and there is no version 0.
  const archive = Object.values(key.versions).map((version) => encodeVersion(key, version))
  const keys = key.minAvailable === 0 ? [{}, ...archive] : archive
  return JSON.stringify({ policy, archived_keys: { keys } }).replaceAll(/"#(\d+)"/g, '$1')
}

function encodeVersion(key: Key, { created, secret, hmacKey, publicKey, rsa }: KeyVersion): JsonObject {
  const common = { hmac_key: hmacKey, time: rfc3339Nano(created), creation_time: wholeSeconds(created) }
  const type = KEY_TYPES[key.type]
  if (rsa !== undefined) {
    const of = (name: string): string => large(readRsaNumber(rsa, name))
    const shared = { N: of('n'), E: of('e') }
    return { ...common, rsa_key: { ...shared, D: of('d'), Primes: [of('p'), of('q')] }, rsa_public_key: shared }
  }
  if (type.kind !== 'ecdsa')
    return {
      ...common,
      key: secret,
      public_key: publicKey,
      convergent_version: key.convergent ? CONVERGENT_VERSION : 0,
    }
  const scalar = bytesToNumberBE(bytesOf(secret))
  const { x, y } = type.curve.Point.BASE.multiply(scalar).toAffine()
  return { ...common, ec_x: large(x), ec_y: large(y), ec_d: large(scalar), public_key: publicKey }
}

const failAt = (field: string): never =>
  fail(`the backup has no ${field} that fourtwelve can use: send what backup/:name returned for a generated key`)

function readNumber(object: JsonObject, field: string, min: number, max: number = Number.MAX_SAFE_INTEGER): number {
  const value = Number(object[field] ?? 0)
  return Number.isInteger(value) && value >= min && value <= max ? value : failAt(field)
}

/** Reads a positive integer of at most 1234 digits, which is enough for 4096 bits. */
function readLarge(value: JsonValue | undefined, field: string): bigint {
  const text = typeof value === 'number' ? String(value) : value
  return typeof text === 'string' && /^[1-9]\d{0,1233}$/.test(text) ? BigInt(text) : failAt(field)
}

function readSecret(entry: JsonObject, field: string, min: number, max: number = min): string {
  const text = entry[field]
  const bytes = typeof text === 'string' ? fromBase64(text) : null
  return bytes !== null && bytes.length >= min && bytes.length <= max ? base64(bytes) : failAt(field)
}

function parse(bytes: Uint8Array): JsonObject {
  try {
    return asObject(JSON.parse((fromUtf8(bytes) ?? '').replaceAll(/([:,[]\s*)(\d{16,})/g, '$1"$2"')) as JsonValue)
  } catch {
    return failAt('JSON')
  }
}

/** Checks everything that an operation with the key relies on, because a backup comes from a client. */
export function decodeBackup(bytes: Uint8Array): { readonly name: string; readonly key: Key } {
  const backup = parse(bytes)
  const policy = asObject(backup['policy'])
  const { name } = policy
  if (typeof name !== 'string' || !isName(name)) return failAt('name')
  const type = Object.entries(KEY_TYPES).find(([, { id }]) => id === policy['type'])?.[0]
  if (!isKeyType(type)) return failAt('type')
  const [derived, convergent] = [policy['derived'] === true, policy['convergent_encryption'] === true]
  if (derived && (policy['kdf'] !== HKDF || !canDerive(KEY_TYPES[type]))) failAt('kdf')
  if (convergent && (!derived || policy['convergent_version'] !== -1)) failAt('convergent_version')
  const archive = asList(asObject(backup['archived_keys'])['keys'])
  const minAvailable = readNumber(policy, 'min_available_version', 0)
  const latest = readNumber(policy, 'latest_version', 1, minAvailable + archive.length - 1)
  const first = Math.max(minAvailable, 1)
  const key: Key = {
    type,
    size: type === 'hmac' ? readNumber(policy, 'key_size', HMAC_KEY_SIZES.min, HMAC_KEY_SIZES.max) : 0,
    derived,
    convergent,
    exportable: policy['exportable'] === true,
    allowPlaintextBackup: policy['allow_plaintext_backup'] === true,
    deletionAllowed: policy['deletion_allowed'] === true,
    autoRotatePeriod: Math.ceil(readNumber(policy, 'auto_rotate_period', 0, 2 ** 63) / NANOS_PER_SECOND),
    latest,
    minDecryption: readNumber(policy, 'min_decryption_version', first, latest),
    minEncryption: readNumber(policy, 'min_encryption_version', 0, latest),
    minAvailable,
    versions: {},
  }
  const entries = archive.slice(first - minAvailable, latest - minAvailable + 1)
  const versions = entries.map((entry, at) => [first + at, decodeVersion(key, asObject(entry))] as const)
  const info = policy['backup_info']
  const backedUp = isJsonObject(info) && { backedUp: { time: readTime(info), version: readNumber(info, 'version', 0) } }
  return { name, key: { ...key, ...backedUp, versions: Object.fromEntries(versions) } }
}

const readTime = ({ time }: JsonObject): Micros =>
  (typeof time === 'string' ? parseRfc3339(time) : null) ?? failAt('time')

function decodeVersion(key: Key, entry: JsonObject): KeyVersion {
  const created = readTime(entry)
  const hmacKey = readSecret(entry, key.type === 'hmac' ? 'key' : 'hmac_key', HMAC_KEY_SIZES.min, HMAC_KEY_SIZES.max)
  const common = { created, hmacKey, secret: '', publicKey: '' }
  const type = KEY_TYPES[key.type]
  switch (type.kind) {
    case 'hmac':
      return { ...common, secret: hmacKey }
    case 'symmetric':
      if (key.convergent && entry['convergent_version'] !== CONVERGENT_VERSION) failAt('convergent_version')
      return { ...common, secret: readSecret(entry, 'key', type.bytes) }
    case 'ed25519': {
      const secret = readSecret(entry, 'key', 2 * ED25519_SEED_BYTES)
      return { ...common, secret, publicKey: base64(bytesOf(secret).subarray(ED25519_SEED_BYTES)) }
    }
    case 'ecdsa': {
      const { Fn } = type.curve.Point
      const scalar = readLarge(entry['ec_d'], 'ec_d')
      const secret = Fn.isValidNot0(scalar) ? Fn.toBytes(scalar) : failAt('ec_d')
      return { ...common, secret: base64(secret), publicKey: encodeEcPublicKey(type, secret) }
    }
    case 'rsa': {
      const { E, D, Primes } = asObject(entry['rsa_key'])
      const [e = 0n, d = 0n, p = 0n, q = 0n] = [E, D, asList(Primes)[0], asList(Primes)[1]].map((one) =>
        readLarge(one, 'rsa_key'),
      )
      const isFactor = (prime: bigint): boolean => prime > 1n && prime % 2n === 1n && (e * d) % (prime - 1n) === 1n
      if (bitLen(p * q) !== type.bits || bitLen(e) > 31 || !isFactor(p) || !isFactor(q)) failAt('rsa_key')
      try {
        const rsa = completeRsaKey(p, q, e, d)
        return { ...common, rsa, publicKey: encodeRsaPublicKey(rsa) }
      } catch {
        // The two factors have a common divisor.
        return failAt('rsa_key')
      }
    }
  }
}
