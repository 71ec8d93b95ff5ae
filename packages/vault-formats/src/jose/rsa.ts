/** RSA signatures of JSON Web Tokens: keys, and the padding of PKCS #1 v1.5 (RFC 8017). */

import { hex, type CryptoPort } from '@fourtwelve/protocol'
import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js'
import { hexToBytes } from '@noble/hashes/utils.js'
import { numberOf } from './public-key.ts'

type Hash = (data: Uint8Array) => Uint8Array

export interface RsaHash {
  readonly hash: Hash
  /** Names the hash before its value (RFC 8017, 9.2). */
  readonly prefix: readonly number[]
}

/** The object identifiers of SHA-2 begin with it. */
const SHA2 = [0x06, 0x09, 0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x02]
const prefixOf = (id: number, length: number): readonly number[] =>
  [0x30, 0x11 + length, 0x30, 0x0d].concat(SHA2, id, 0x05, 0x00, 0x04, length)
const HASHES: Readonly<Record<'256' | '384' | '512', RsaHash>> = {
  '256': { hash: sha256, prefix: prefixOf(1, 32) },
  '384': { hash: sha384, prefix: prefixOf(2, 48) },
  '512': { hash: sha512, prefix: prefixOf(3, 64) },
}

/** `RS256`, `PS512`. */
export const hashOf = (algorithm: string): RsaHash => HASHES[algorithm.slice(2) as keyof typeof HASHES]

export function power(base: bigint, exponent: bigint, modulus: bigint): bigint {
  let result = 1n
  for (let [left, square] = [exponent, base]; left > 0n; left >>= 1n, square = (square * square) % modulus)
    if ((left & 1n) === 1n) result = (result * square) % modulus
  return result
}

/** Big-endian, with `length` bytes. */
export const bytesOf = (value: bigint, length: number): Uint8Array =>
  hexToBytes(value.toString(16).padStart(2 * length, '0'))

/** `00 01 ff..ff 00`, then the hash with its name. Null for a key that is too short. */
export function pad(signed: Uint8Array, { hash, prefix }: RsaHash, length: number): Uint8Array | null {
  const tail = [0x00, ...prefix, ...hash(signed)]
  const padding = length - tail.length - 2
  return padding < 8 ? null : Uint8Array.of(0x00, 0x01, ...Array.from({ length: padding }, () => 0xff), ...tail)
}

/** In hexadecimal. */
export interface RsaKey {
  readonly modulus: string
  readonly secret: string
}

const PRIME_BYTES = 128
export const PUBLIC_EXPONENT = 65_537n
/** The average distance between primes of this size is 710. */
const PRIME_DISTANCE_MAX = 1_000_000

/** With 2048 bits. Takes some tenths of a second. */
export function newRsaKey(crypto: CryptoPort): RsaKey {
  const [p, q] = [randomPrime(crypto), randomPrime(crypto)]
  const secret = inverse(PUBLIC_EXPONENT, (p - 1n) * (q - 1n))
  return { modulus: (p * q).toString(16), secret: secret.toString(16) }
}

export function signRsa({ modulus, secret }: RsaKey, algorithm: string, signed: Uint8Array): Uint8Array {
  const padded = pad(signed, hashOf(algorithm), 2 * PRIME_BYTES)
  if (padded === null) throw new Error(`an RSA key of ${PRIME_BYTES * 16} bits has room for ${algorithm}`)
  const value = power(numberOf(padded), BigInt(`0x${secret}`), BigInt(`0x${modulus}`))
  return bytesOf(value, 2 * PRIME_BYTES)
}

/** The next prime from a random number on. Its highest two bits are set, so that a product of two has full length. */
function randomPrime(crypto: CryptoPort): bigint {
  const start = BigInt(`0x${hex(crypto.random(PRIME_BYTES))}`) | (3n << BigInt(8 * PRIME_BYTES - 2)) | 1n
  const remainders = SMALL_PRIMES.map((small) => Number(start % BigInt(small)))
  for (let distance = 0; distance < PRIME_DISTANCE_MAX; distance += 2) {
    if (SMALL_PRIMES.some((small, at) => ((remainders[at] ?? 0) + distance) % small === 0)) continue
    const candidate = start + BigInt(distance)
    // One Fermat test: hardly any composite number of this size passes it.
    if (candidate % PUBLIC_EXPONENT !== 1n && power(2n, candidate - 1n, candidate) === 1n) return candidate
  }
  throw new Error(`no prime within ${PRIME_DISTANCE_MAX} of a random number`)
}

/** They rule out most candidates at little cost. */
const SMALL_PRIMES: readonly number[] = primesBelow(6_000)

function primesBelow(limit: number): readonly number[] {
  const primes: number[] = []
  for (let candidate = 3; candidate < limit; candidate += 2)
    if (primes.every((prime) => candidate % prime !== 0)) primes.push(candidate)
  return primes
}

/** By Euclid's algorithm; both numbers have no common divisor. */
function inverse(value: bigint, modulus: bigint): bigint {
  let [rest, next] = [modulus, value]
  let [factor, nextFactor] = [0n, 1n]
  while (next > 0n) {
    const quotient = rest / next
    ;[rest, next] = [next, rest % next]
    ;[factor, nextFactor] = [nextFactor, factor - quotient * nextFactor]
  }
  return ((factor % modulus) + modulus) % modulus
}
