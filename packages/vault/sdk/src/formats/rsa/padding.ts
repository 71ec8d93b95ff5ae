/**
 * The paddings of RSA (RFC 8017). `length` is that of the modulus in bytes. Null means that the content does not fit,
 * or that a block is not padded like this. Nothing here runs in constant time.
 */

import { constantTimeEqual, type CryptoPort } from '@fourtwelve/protocol'
import { DER } from '@noble/curves/abstract/der.js'
import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js'
import type { Hash } from '../hashes.ts'

const PKCS1_FILLER_MIN = 8
/** The encoded object identifier of SHA-1, which is the only one that the library lacks. */
const SHA1_ID = '06052b0e03021a'

/** Pads a digest for a signature: `00 01 ff..ff 00`, the identifier of `hash` unless that is null, and the digest. */
export function padPkcs1Signature(digest: Uint8Array, hash: Hash | null, length: number): Uint8Array | null {
  const content = hash === null ? digest : nameDigest(digest, hash)
  const filler = length - content.length - 3
  if (filler < PKCS1_FILLER_MIN) return null
  return concatBytes(Uint8Array.of(0, 1), new Uint8Array(filler).fill(0xff), Uint8Array.of(0), content)
}

function nameDigest(digest: Uint8Array, { oid }: Hash): Uint8Array {
  const algorithm = DER._tlv.encode(0x30, `${oid === undefined ? SHA1_ID : bytesToHex(oid)}0500`)
  return hexToBytes(DER._tlv.encode(0x30, algorithm + DER._tlv.encode(0x04, bytesToHex(digest))))
}

/** For encryption: `00 02`, random bytes other than zero, `00`, then the message. */
export function padPkcs1(message: Uint8Array, length: number, crypto: CryptoPort): Uint8Array | null {
  const filler = length - message.length - 3
  if (filler < PKCS1_FILLER_MIN) return null
  const random = crypto.random(filler).map((byte) => Math.max(byte, 1))
  return concatBytes(Uint8Array.of(0, 2), random, Uint8Array.of(0), message)
}

export function unpadPkcs1(block: Uint8Array): Uint8Array | null {
  const end = block.indexOf(0, 2)
  return block[0] === 0 && block[1] === 2 && end >= 2 + PKCS1_FILLER_MIN ? block.subarray(end + 1) : null
}

/** The OAEP label is always empty. */
export function padOaep(message: Uint8Array, hash: Hash, length: number, crypto: CryptoPort): Uint8Array | null {
  const filler = length - message.length - 2 * hash.outputLen - 2
  if (filler < 0) return null
  const seed = crypto.random(hash.outputLen)
  const data = concatBytes(hash(new Uint8Array()), new Uint8Array(filler), Uint8Array.of(1), message)
  const masked = mask(data, seed, hash)
  return concatBytes(Uint8Array.of(0), mask(seed, masked, hash), masked)
}

export function unpadOaep(block: Uint8Array, hash: Hash): Uint8Array | null {
  const masked = block.subarray(1 + hash.outputLen)
  const data = mask(masked, mask(block.subarray(1, 1 + hash.outputLen), masked, hash), hash)
  const hasLabel = constantTimeEqual(data.subarray(0, hash.outputLen), hash(new Uint8Array()))
  return block[0] === 0 && hasLabel ? skipFiller(data.subarray(hash.outputLen)) : null
}

const PSS_END = 0xbc

export function padPss(digest: Uint8Array, hash: Hash, length: number, salt: Uint8Array): Uint8Array | null {
  const filler = length - hash.outputLen - salt.length - 2
  if (filler < 0) return null
  const salted = hashWithSalt(digest, salt, hash)
  const data = concatBytes(new Uint8Array(filler), Uint8Array.of(1), salt)
  return concatBytes(clearFirstBit(mask(data, salted, hash)), salted, Uint8Array.of(PSS_END))
}

/** Returns the salt, of any length, if the block signs the digest. */
export function findPssSalt(block: Uint8Array, digest: Uint8Array, hash: Hash): Uint8Array | null {
  const split = block.length - hash.outputLen - 1
  if (split < 1 || block.at(-1) !== PSS_END) return null
  const salted = block.subarray(split, -1)
  const salt = skipFiller(clearFirstBit(mask(block.subarray(0, split), salted, hash)))
  return salt !== null && constantTimeEqual(hashWithSalt(digest, salt, hash), salted) ? salt : null
}

const hashWithSalt = (digest: Uint8Array, salt: Uint8Array, hash: Hash): Uint8Array =>
  hash(concatBytes(new Uint8Array(8), digest, salt))

/** Clears the highest bit, so that the block is smaller than the modulus. */
const clearFirstBit = (bytes: Uint8Array): Uint8Array => bytes.map((byte, at) => (at === 0 ? byte & 0x7f : byte))

/** Returns what follows `00..00 01`. */
function skipFiller(data: Uint8Array): Uint8Array | null {
  const one = data.findIndex((byte) => byte !== 0)
  return data[one] === 1 ? data.subarray(one + 1) : null
}

/** Adds or removes the mask of MGF1. */
function mask(data: Uint8Array, seed: Uint8Array, hash: Hash): Uint8Array {
  const parts = Array.from({ length: Math.ceil(data.length / hash.outputLen) }, (_, counter) =>
    hash(concatBytes(seed, Uint8Array.of(0, 0, 0, counter))),
  )
  const stream = concatBytes(...parts)
  return data.map((byte, at) => byte ^ (stream[at] ?? 0))
}
