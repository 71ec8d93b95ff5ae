/** Signatures in Vault's format: `vault:v1:`, then the signature in base64 or base64url. */

import { base64, base64Url, constantTimeEqual, type CryptoPort } from '@fourtwelve/protocol'
import {
  applyRsaPrivate,
  applyRsaPublic,
  decodeGoBase64,
  findPssSalt,
  padPkcs1Signature,
  padPss,
  parsePublicKey,
  type Hash,
} from '@fourtwelve/vault-sdk/formats'
import { DER } from '@noble/curves/abstract/der.js'
import { ed25519 } from '@noble/curves/ed25519.js'
import { bytesToNumberBE } from '@noble/curves/utils.js'
import { attempt, fail, Failure, reject, valueOr } from './failure.ts'
import { KEY_TYPES, rsaBitsOf, type EcdsaType } from './key-types.ts'
import {
  bytesOf,
  checkVersion,
  chooseVersion,
  deriveSecret,
  findVersion,
  splitVersion,
  withVersion,
  type Key,
} from './key.ts'
import { ED25519_SEED_BYTES } from './rotation.ts'

export interface SignatureOptions {
  /** The hash is null for `hash_algorithm=none`. Ed25519 ignores it, and uses its own. */
  readonly hash: Hash | null
  readonly isPrehashed: boolean
  /** With JWS marshaling, the signature is in base64url, and an ECDSA signature is two raw numbers instead of DER. */
  readonly isJws: boolean
  /** The RSA signature scheme, `pss` or `pkcs1v15`. */
  readonly scheme: string
  /** The length of the PSS salt in bytes. */
  readonly saltLength: number | 'auto' | 'hash'
}

/** What is signed, and the context of a derived key. */
export interface Message {
  readonly input: Uint8Array
  readonly derivation: Uint8Array
}

interface Signed {
  readonly signature: string
  readonly number: number
  /** The public key is included only for a derived key. */
  readonly publicKey?: string
}

const digestOf = ({ input }: Message, { hash, isPrehashed }: SignatureOptions): Uint8Array =>
  isPrehashed || hash === null ? input : hash(input)

/** ECDSA uses only as many bits as its curve has, at most 521, and the library throws for a very long digest. */
const shorten = (digest: Uint8Array): Uint8Array => digest.subarray(0, Math.ceil(521 / 8))

export function sign(
  crypto: CryptoPort,
  key: Key,
  requested: number,
  message: Message,
  options: SignatureOptions,
): Signed {
  const number = chooseVersion(key, requested, 'signing')
  const { secret, rsa = {} } = findVersion(key, number)
  const type = KEY_TYPES[key.type]
  const signed = (bytes: Uint8Array): Signed => ({
    signature: withVersion(number, options.isJws ? base64Url(bytes) : base64(bytes)),
    number,
  })
  if (type.kind === 'ed25519') {
    const seed = deriveSeed(key, number, message)
    const result = signed(ed25519.sign(message.input, seed))
    return key.derived ? { ...result, publicKey: base64(ed25519.getPublicKey(seed)) } : result
  }
  const digest = digestOf(message, options)
  if (type.kind === 'ecdsa') {
    const format = options.isJws ? 'compact' : 'der'
    // Vault's signatures of one message differ, so a client must not come to rely on equal ones.
    const extraEntropy = crypto.random(ED25519_SEED_BYTES)
    return signed(
      type.curve.sign(shorten(digest), bytesOf(secret), { prehash: false, lowS: false, format, extraEntropy }),
    )
  }
  const block = padDigest(crypto, digest, rsaBitsOf(key.type) / 8, options)
  const bytes = block === null ? null : applyRsaPrivate(rsa, block, crypto.rsa)
  return signed(bytes ?? fail('crypto/rsa: message too long for RSA key size'))
}

function deriveSeed(key: Key, number: number, { derivation }: Message): Uint8Array {
  const seed = attempt(() => deriveSecret(key, number, derivation, ED25519_SEED_BYTES))
  return seed instanceof Failure ? fail(`error deriving key: ${seed.message}`) : seed
}

function padDigest(
  crypto: CryptoPort,
  digest: Uint8Array,
  length: number,
  options: SignatureOptions,
): Uint8Array | null {
  const { hash } = options
  const salt = chooseSaltLength(length, options)
  if (hash !== null && digest.length !== hash.outputLen)
    fail(`crypto/rsa: input must be hashed ${salt === null ? 'message' : 'with given hash'}`)
  if (salt === null || hash === null) return padPkcs1Signature(digest, hash, length)
  return padPss(digest, hash, length, crypto.random(salt))
}

/** Null if the scheme has no salt. */
function chooseSaltLength(length: number, { hash, scheme, saltLength }: SignatureOptions): number | null {
  if (scheme === 'pkcs1v15' || hash === null) return null
  if (scheme !== 'pss') fail(`unsupported rsa signature algorithm ${scheme}`)
  const longest = length - hash.outputLen - 2
  if (saltLength === 'auto') return longest
  if (saltLength === 'hash') return hash.outputLen
  return saltLength > longest ? reject(`requested salt length ${saltLength} is invalid`) : saltLength
}

export function verify(key: Key, signature: string, message: Message, options: SignatureOptions): boolean {
  const [number, encoded] = splitVersion(signature, 'signature')
  checkVersion(key, number, 'signature')
  const decoded = decodeGoBase64(encoded, options.isJws ? 'url' : 'standard')
  const bytes = valueOr(decoded, () => reject('invalid base64 signature value'))
  const { publicKey: stored, rsa = {} } = findVersion(key, number)
  const type = KEY_TYPES[key.type]
  if (type.kind === 'ed25519') {
    const publicKey = key.derived ? ed25519.getPublicKey(deriveSeed(key, number, message)) : bytesOf(stored)
    return bytes.length === 2 * ED25519_SEED_BYTES && ed25519.verify(bytes, message.input, publicKey, { zip215: false })
  }
  const digest = digestOf(message, options)
  if (type.kind === 'ecdsa') return verifyEcdsa(type, stored, bytes, digest, options.isJws)
  const { hash } = options
  const saltLength = chooseSaltLength(rsaBitsOf(key.type) / 8, options)
  const block = applyRsaPublic(rsa, bytes)
  if (block === null || (hash !== null && digest.length !== hash.outputLen)) return false
  if (saltLength === null || hash === null)
    return constantTimeEqual(block, padPkcs1Signature(digest, hash, block.length) ?? new Uint8Array())
  const salt = findPssSalt(block, digest, hash)
  return salt !== null && (options.saltLength === 'auto' || salt.length === saltLength)
}

function verifyEcdsa(
  { curve }: EcdsaType,
  pem: string,
  bytes: Uint8Array,
  digest: Uint8Array,
  isJws: boolean,
): boolean {
  const half = Math.floor(bytes.length / 2)
  const { r, s } = isJws
    ? { r: bytesToNumberBE(bytes.subarray(0, half)), s: bytesToNumberBE(bytes.subarray(half)) }
    : decodeDer(bytes)
  if (![r, s].every((value) => curve.Point.Fn.isValidNot0(value))) return false
  const compact = new curve.Signature(r, s).toBytes('compact')
  const publicKey = parsePublicKey(pem)
  return (
    publicKey?.kind === 'ec' && curve.verify(compact, shorten(digest), publicKey.point, { prehash: false, lowS: false })
  )
}

function decodeDer(bytes: Uint8Array): { readonly r: bigint; readonly s: bigint } {
  try {
    return DER.toSig(bytes)
  } catch {
    return reject('supplied signature is invalid')
  }
}
