/** RSA signatures of JSON Web Tokens: keys, and the padding of PKCS #1 v1.5 (RFC 8017). */

import { base64Url, RSA_PRIME_BITS, type CryptoPort, type RsaPort } from '@fourtwelve/protocol'
import { invert, pow } from '@noble/curves/abstract/modular.js'
import { bytesToNumberBE, numberToBytesBE, numberToVarBytesBE } from '@noble/curves/utils.js'
import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js'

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

/** Writes the numbers of a key as a JSON Web Key (RFC 7518, 6.3). */
export const encodeRsaJwk = (numbers: Readonly<Record<string, bigint>>): Record<string, string> => ({
  kty: 'RSA',
  ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, base64Url(numberToVarBytesBE(value))])),
})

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

const PRIME_BYTES = RSA_PRIME_BITS / 8
export const PUBLIC_EXPONENT = 65_537n
/** The average distance between primes of this size is 710. */
const PRIME_DISTANCE_MAX = 1_000_000

/** The key has 2048 bits. Without `crypto.rsa`, the search for its primes takes some tenths of a second. */
export function newRsaKey(crypto: CryptoPort): RsaKey {
  const [p, q] = [randomPrime(crypto), randomPrime(crypto)]
  const secret = invert(PUBLIC_EXPONENT, (p - 1n) * (q - 1n))
  return { modulus: (p * q).toString(16), secret: secret.toString(16) }
}

export function signRsa({ modulus, secret }: RsaKey, algorithm: string, signed: Uint8Array, rsa?: RsaPort): Uint8Array {
  const [n, d] = [BigInt(`0x${modulus}`), BigInt(`0x${secret}`)]
  if (rsa !== undefined) return rsa.sign(algorithm, expandPrivateKey(n, d), signed)
  const padded = pad(signed, hashOf(algorithm), 2 * PRIME_BYTES)
  if (padded === null) throw new Error(`an RSA key of ${PRIME_BYTES * 16} bits has room for ${algorithm}`)
  return numberToBytesBE(pow(bytesToNumberBE(padded), d, n), 2 * PRIME_BYTES)
}

/**
 * OpenSSL needs the primes, which a stored key lacks. In a key of `newRsaKey`, ed - 1 is a small multiple of
 * (p - 1)(q - 1), which is just below n. That gives p + q, and Newton's method finds p as a root of x² - (p + q)x + n.
 */
function expandPrivateKey(n: bigint, d: bigint): Record<string, string> {
  const multiple = PUBLIC_EXPONENT * d - 1n
  const sum = n + 1n - multiple / (multiple / n + 1n)
  let p = sum
  for (let round = 0; round < RSA_PRIME_BITS && p * (sum - p) < n; round += 1) p = (p * p - n) / (2n * p - sum)
  const q = sum - p
  return encodeRsaJwk({ n, e: PUBLIC_EXPONENT, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p) })
}

/** The next prime from a random number on. Its highest two bits are set, so that a product of two has full length. */
function randomPrime(crypto: CryptoPort): bigint {
  const highBits = 3n << BigInt(RSA_PRIME_BITS - 2)
  const ready = crypto.rsa?.takePrime()
  if (ready !== undefined && ready > highBits && ready % PUBLIC_EXPONENT !== 1n) return ready
  const start = bytesToNumberBE(crypto.random(PRIME_BYTES)) | highBits | 1n
  const remainders = SMALL_PRIMES.map((small) => Number(start % BigInt(small)))
  for (let distance = 0; distance < PRIME_DISTANCE_MAX; distance += 2) {
    if (SMALL_PRIMES.some((small, at) => ((remainders[at] ?? 0) + distance) % small === 0)) continue
    const candidate = start + BigInt(distance)
    // One Fermat test: hardly any composite number of this size passes it.
    if (candidate % PUBLIC_EXPONENT !== 1n && pow(2n, candidate - 1n, candidate) === 1n) return candidate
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
