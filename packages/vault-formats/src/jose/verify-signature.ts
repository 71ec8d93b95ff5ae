/**
 * Checks the signature of a JSON Web Token (RFC 7518). Pure code, so that a simulation can check real tokens.
 * Invariant: the algorithm must fit the key. There is no `none`, and no shared secret.
 */

import type { RsaPort } from '@fourtwelve/protocol'
import { pow } from '@noble/curves/abstract/modular.js'
import { ed25519 } from '@noble/curves/ed25519.js'
import { p256, p384, p521 } from '@noble/curves/nist.js'
import { bytesToNumberBE, numberToBytesBE } from '@noble/curves/utils.js'
import type { PublicKey } from './public-key.ts'
import { encodeRsaJwk, hashOf, pad, type RsaHash } from './rsa.ts'

export const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'ES256',
  'ES384',
  'ES512',
  'PS256',
  'PS384',
  'PS512',
  'EdDSA',
] as const
export type Algorithm = (typeof ALGORITHMS)[number]

export const isAlgorithm = (name: unknown): name is Algorithm => ALGORITHMS.some((known) => known === name)

const CURVES = { 'P-256': p256, 'P-384': p384, 'P-521': p521 } as const
const CURVE_OF = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521' } as const

export function verifySignature(
  algorithm: Algorithm,
  key: PublicKey,
  signed: Uint8Array,
  signature: Uint8Array,
  rsa?: RsaPort,
): boolean {
  switch (algorithm) {
    case 'EdDSA':
      return (
        key.kind === 'ed25519' && signature.length === ED25519_BYTES && ed25519.verify(signature, signed, key.point)
      )
    case 'ES256':
    case 'ES384':
    case 'ES512': {
      if (key.kind !== 'ec' || key.curve !== CURVE_OF[algorithm]) return false
      const curve = CURVES[key.curve]
      const isWhole = signature.length === curve.lengths.signature
      return isWhole && curve.verify(signature, signed, key.point, { lowS: false })
    }
    case 'RS256':
    case 'RS384':
    case 'RS512':
    case 'PS256':
    case 'PS384':
    case 'PS512': {
      if (key.kind !== 'rsa' || signature.length !== key.bytes) return false
      const { modulus: n, exponent: e } = key
      const value = bytesToNumberBE(signature)
      if (value === 0n || value >= n) return false
      if (rsa !== undefined) return rsa.verify(algorithm, encodeRsaJwk({ n, e }), signed, signature)
      const encoded = numberToBytesBE(pow(value, e, n), key.bytes)
      const hash = hashOf(algorithm)
      return algorithm.startsWith('RS') ? isPkcs1(encoded, signed, hash) : isPss(encoded, signed, hash)
    }
  }
}

const ED25519_BYTES = 64

function isPkcs1(encoded: Uint8Array, signed: Uint8Array, hash: RsaHash): boolean {
  const expected = pad(signed, hash, encoded.length)
  return expected?.every((byte, at) => byte === encoded[at]) === true
}

const PSS_END = 0xbc

/** RFC 8017, 9.1.2, for any length of the salt. */
function isPss(encoded: Uint8Array, signed: Uint8Array, { hash }: RsaHash): boolean {
  const digest = hash(signed)
  const split = encoded.length - digest.length - 1
  if (split < 1 || encoded.at(-1) !== PSS_END) return false
  const hashed = encoded.subarray(split, -1)
  const mask = maskOf(hashed, split, hash)
  const block = encoded.subarray(0, split).map((byte, at) => byte ^ (mask[at] ?? 0))
  // The first bit is above the modulus.
  block[0] = (block[0] ?? 0) & 0x7f
  const one = block.findIndex((byte) => byte !== 0)
  if (block[one] !== 1) return false
  const again = hash(Uint8Array.from([0, 0, 0, 0, 0, 0, 0, 0, ...digest, ...block.subarray(one + 1)]))
  return again.every((byte, at) => byte === hashed[at])
}

/** MGF1. */
function maskOf(seed: Uint8Array, length: number, hash: RsaHash['hash']): Uint8Array {
  const mask: number[] = []
  for (let counter = 0; mask.length < length; counter += 1)
    mask.push(...hash(Uint8Array.from([...seed, 0, 0, 0, counter])))
  return Uint8Array.from(mask.slice(0, length))
}
