/** Private keys that sign JSON Web Tokens, in a form that can be stored. */

import {
  base64Url,
  fromHex,
  hex,
  randomUuid,
  utf8,
  type CryptoPort,
  type JsonObject,
  type RsaPort,
} from '@fourtwelve/protocol'
import { ed25519 } from '@noble/curves/ed25519.js'
import { p256, p384, p521 } from '@noble/curves/nist.js'
import { encodeRsaJwk, PUBLIC_EXPONENT } from '../rsa/keys.ts'
import type { PublicKey } from './public-key.ts'
import { newRsaKey, signRsa } from './rsa.ts'

export const SIGNING_ALGORITHMS = ['RS256', 'RS384', 'RS512', 'ES256', 'ES384', 'ES512', 'EdDSA'] as const
export type SigningAlgorithm = (typeof SIGNING_ALGORITHMS)[number]

export interface SigningKey {
  readonly id: string
  readonly algorithm: SigningAlgorithm
  /** The private key in hexadecimal. */
  readonly secret: string
  /** Only an RSA key has a modulus. */
  readonly modulus?: string
}

const CURVES = {
  ES256: { name: 'P-256', curve: p256 },
  ES384: { name: 'P-384', curve: p384 },
  ES512: { name: 'P-521', curve: p521 },
} as const

export function newSigningKey(crypto: CryptoPort, algorithm: SigningAlgorithm): SigningKey {
  const id = randomUuid(crypto)
  switch (algorithm) {
    case 'EdDSA':
      return { id, algorithm, secret: hex(crypto.random(32)) }
    case 'ES256':
    case 'ES384':
    case 'ES512': {
      const { curve } = CURVES[algorithm]
      return { id, algorithm, secret: hex(curve.utils.randomSecretKey(crypto.random(curve.lengths.seed ?? 0))) }
    }
    case 'RS256':
    case 'RS384':
    case 'RS512':
      return { id, algorithm, ...newRsaKey(crypto) }
  }
}

/** Signs the claims, and returns the JWT in its compact form. */
export function signToken(key: SigningKey, claims: JsonObject, rsa?: RsaPort): string {
  const part = (value: JsonObject): string => base64Url(utf8(JSON.stringify(value)))
  const signed = `${part({ alg: key.algorithm, kid: key.id })}.${part(claims)}`
  return `${signed}.${base64Url(sign(key, utf8(signed), rsa))}`
}

function sign({ algorithm, secret, modulus = '' }: SigningKey, signed: Uint8Array, rsa?: RsaPort): Uint8Array {
  switch (algorithm) {
    case 'EdDSA':
      return ed25519.sign(signed, secretBytes(secret))
    case 'ES256':
    case 'ES384':
    case 'ES512':
      return CURVES[algorithm].curve.sign(signed, secretBytes(secret), { lowS: false })
    case 'RS256':
    case 'RS384':
    case 'RS512':
      return signRsa({ modulus, secret }, algorithm, signed, rsa)
  }
}

const secretBytes = (text: string): Uint8Array => fromHex(text) ?? new Uint8Array()

export function publicKeyOf({ algorithm, secret, modulus = '' }: SigningKey): PublicKey {
  switch (algorithm) {
    case 'EdDSA':
      return { kind: 'ed25519', point: ed25519.getPublicKey(secretBytes(secret)) }
    case 'ES256':
    case 'ES384':
    case 'ES512': {
      const { name, curve } = CURVES[algorithm]
      return { kind: 'ec', curve: name, point: curve.getPublicKey(secretBytes(secret), false) }
    }
    case 'RS256':
    case 'RS384':
    case 'RS512':
      return { kind: 'rsa', modulus: BigInt(`0x${modulus}`), exponent: PUBLIC_EXPONENT, bytes: modulus.length / 2 }
  }
}

/** The public key as JSON (RFC 7517). */
export function jwkOf(key: SigningKey): JsonObject {
  const common = { use: 'sig', kid: key.id, alg: key.algorithm }
  const found = publicKeyOf(key)
  switch (found.kind) {
    case 'rsa':
      return { ...common, ...encodeRsaJwk({ n: found.modulus, e: found.exponent }) }
    case 'ec': {
      // The first byte says that both coordinates follow.
      const half = (found.point.length + 1) / 2
      const [x, y] = [found.point.subarray(1, half), found.point.subarray(half)]
      return { ...common, kty: 'EC', crv: found.curve, x: base64Url(x), y: base64Url(y) }
    }
    case 'ed25519':
      return { ...common, kty: 'OKP', crv: 'Ed25519', x: base64Url(found.point) }
  }
}
