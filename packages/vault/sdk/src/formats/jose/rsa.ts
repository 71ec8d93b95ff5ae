/** RSA signatures of JSON Web Tokens. */

import { RSA_PRIME_BITS, type CryptoPort, type RsaPort } from '@fourtwelve/protocol'
import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js'
import type { Hash } from '../hashes.ts'
import {
  applyRsaPrivate,
  completeRsaKey,
  generateRsaKey,
  PUBLIC_EXPONENT,
  readRsaNumber,
  type RsaJwk,
} from '../rsa/keys.ts'
import { padPkcs1Signature } from '../rsa/padding.ts'

const HASHES: Readonly<Record<'256' | '384' | '512', Hash>> = { '256': sha256, '384': sha384, '512': sha512 }

/** Returns the hash function for an algorithm name such as `RS256` or `PS512`. */
export const hashOf = (algorithm: string): Hash => HASHES[algorithm.slice(2) as keyof typeof HASHES]

/** The modulus and the private exponent, in hexadecimal. */
export interface RsaKey {
  readonly modulus: string
  readonly secret: string
}

const KEY_BITS = 2 * RSA_PRIME_BITS

export function newRsaKey(crypto: CryptoPort): RsaKey {
  const key = generateRsaKey(crypto, KEY_BITS)
  return { modulus: readRsaNumber(key, 'n').toString(16), secret: readRsaNumber(key, 'd').toString(16) }
}

export function signRsa({ modulus, secret }: RsaKey, algorithm: string, signed: Uint8Array, rsa?: RsaPort): Uint8Array {
  const key = expandPrivateKey(BigInt(`0x${modulus}`), BigInt(`0x${secret}`))
  if (rsa !== undefined) return rsa.sign(algorithm, key, signed)
  const hash = hashOf(algorithm)
  const padded = padPkcs1Signature(hash(signed), hash, KEY_BITS / 8)
  const signature = padded === null ? null : applyRsaPrivate(key, padded)
  if (signature === null) throw new Error(`an RSA key of ${KEY_BITS} bits has room for ${algorithm}`)
  return signature
}

/**
 * Signing needs the primes, which a stored key lacks. In a key of `newRsaKey`, ed - 1 is a small multiple of
 * (p - 1)(q - 1), which is just below n. That gives p + q, and Newton's method finds p as a root of x² - (p + q)x + n.
 */
function expandPrivateKey(n: bigint, d: bigint): RsaJwk {
  const multiple = PUBLIC_EXPONENT * d - 1n
  const sum = n + 1n - multiple / (multiple / n + 1n)
  let p = sum
  for (let round = 0; round < RSA_PRIME_BITS && p * (sum - p) < n; round += 1) p = (p * p - n) / (2n * p - sum)
  return completeRsaKey(p, sum - p, PUBLIC_EXPONENT, d)
}
