/** Randomness and cryptography, as arguments of pure code: real in a live cluster, fake and seeded in a simulation. */

import { asciiText, base64Url, codesOf, fromBase64Url, fromUtf8, HEX_CODES, utf8 } from './bytes.ts'

export interface CryptoPort {
  random(length: number): Uint8Array
  /** A 32-byte MAC under the cluster's index-header key: HMAC-SHA256 in Vault (docs/vault/formats.md#signing-key). */
  mac(data: Uint8Array): Uint8Array
  /** Authenticated encryption under the barrier key. The nonce has SEAL_NONCE_BYTES and must never be reused. */
  seal(plain: Uint8Array, nonce: Uint8Array): Uint8Array
  /** Reverses `seal`. Null if a bit or the key differs. */
  open(sealed: Uint8Array, nonce: Uint8Array): Uint8Array | null
  /**
   * Decrypts a nonce followed by its ciphertext, with the cipher of an earlier release. Only persistent clusters need
   * this.
   */
  openFormat2?(blob: Uint8Array): Uint8Array | null
  /** Hashes an id with a key, which gives the form that ids have in storage (docs/vault/formats.md#stored-ids). */
  saltedId(id: string): string
  /** A live node has the RSA of its platform. Without it, RSA is computed in JavaScript, with keys from `random`. */
  readonly rsa?: RsaPort
  /**
   * Returns the keys that a live node last fetched from the source, if any. A simulation has no network to fetch them.
   */
  readonly findFetchedKeys?: (source: KeySource) => FetchedKeys | undefined
  /** Returns an error message if the disk of a live cluster has no room for the changes of a restore. */
  readonly describeMissingRoom?: (changes: readonly object[]) => string | null
}

/** Where another server publishes the keys of its tokens: as a key set, or by OpenID discovery. */
export interface KeySource {
  readonly kind: 'jwks' | 'discovery'
  readonly url: string
  /** The CA certificates to trust. If the text is empty, the system's CAs are used. */
  readonly caPem: string
}

export interface FetchedKeys {
  /** The keys from the last fetch that succeeded. */
  readonly keys: readonly { readonly id: string; readonly pem: string }[]
  /** Why the last fetch failed. `isRemote` means that it refused to contact an address that is not loopback. */
  readonly failure: { readonly stage: KeySource['kind']; readonly reason: string; readonly isRemote: boolean } | null
}

/** Keys are JSON Web Keys, and algorithms have the names of RFC 7518, such as `RS256` and `PS512`. */
export interface RsaPort {
  /** Returns a new random prime. */
  takePrime(bits: number): bigint
  /** Decrypts or signs a block without adding or removing any padding. The block must be below the modulus. */
  applyPrivate(key: Readonly<Record<string, string>>, block: Uint8Array): Uint8Array
  sign(algorithm: string, key: Readonly<Record<string, string>>, data: Uint8Array): Uint8Array
  verify(algorithm: string, key: Readonly<Record<string, string>>, data: Uint8Array, signature: Uint8Array): boolean
}

export const SEAL_NONCE_BYTES = 12
/** The size of each prime in the RSA keys that sign identity tokens. */
export const RSA_PRIME_BITS = 1024
export const MAC_BYTES = 32

/** Encrypts a text with a random nonce in front. */
export function sealText(crypto: CryptoPort, text: string): string {
  const nonce = crypto.random(SEAL_NONCE_BYTES)
  return base64Url(nonce, crypto.seal(utf8(text), nonce))
}

/** Reverses `sealText`. Returns null if the text is damaged, or was sealed with another key. */
export function openText(crypto: CryptoPort, sealed: string): string | null {
  const bytes = fromBase64Url(sealed)
  if (bytes === null) return null
  const text = crypto.open(bytes.subarray(SEAL_NONCE_BYTES), bytes.subarray(0, SEAL_NONCE_BYTES))
  return text === null ? null : fromUtf8(text)
}

const BASE62 = codesOf('0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz')

const BASE62_VALUES = new Uint8Array(128)
for (const [value, code] of BASE62.entries()) BASE62_VALUES[code] = value

/** Random text in the alphabet of Vault's ids. Bytes from 248 are skipped, so that all letters are equally likely. */
export function randomBase62(crypto: CryptoPort, length: number): string {
  const codes = new Uint8Array(length)
  let at = 0
  while (at < length) {
    const bytes = crypto.random(length - at)
    for (let i = 0; i < bytes.length; i++) {
      const byte = bytes[i] ?? 0
      if (byte < 248) codes[at++] = BASE62[byte % 62] ?? 0
    }
  }
  return asciiText(codes)
}

/** Converts base62 text to a big-endian number of `bytes` bytes, which must be enough to hold it. */
export function packBase62(text: string, bytes: number): Uint8Array {
  const number = new Uint8Array(bytes)
  for (let at = 0; at < text.length; at++) {
    // Multiply the number by 62, and add the next digit.
    let carry = BASE62_VALUES[text.charCodeAt(at)] ?? 0
    for (let i = bytes - 1; i >= 0; i--) {
      carry += (number[i] ?? 0) * 62
      number[i] = carry & 255
      carry >>= 8
    }
  }
  return number
}

/** Reverses `packBase62`. `length` is the length of the original text. */
export function unpackBase62(packed: Uint8Array, length: number): string {
  const number = packed.slice()
  const codes = new Uint8Array(length)
  for (let at = length - 1; at >= 0; at--) {
    // Divide the number by 62. The remainder is the digit.
    let rest = 0
    for (let i = 0; i < number.length; i++) {
      const value = (rest << 8) | (number[i] ?? 0)
      number[i] = value / 62
      rest = value % 62
    }
    codes[at] = BASE62[rest] ?? 0
  }
  return asciiText(codes)
}

/** This buffer is reused, because every response needs a UUID. */
const uuidCodes = [...codesOf('00000000-0000-0000-0000-000000000000')]
const DASH = 0x2d

/** A random UUID, version 4. */
export function randomUuid(crypto: CryptoPort): string {
  const bytes = crypto.random(16)
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  let at = 0
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0
    if (uuidCodes[at] === DASH) at += 1
    uuidCodes[at++] = HEX_CODES[byte >> 4] ?? 0
    uuidCodes[at++] = HEX_CODES[byte & 15] ?? 0
  }
  return String.fromCharCode(...uuidCodes)
}
