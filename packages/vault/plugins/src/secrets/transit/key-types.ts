/** The types of keys, and what each can do. */

import { gcm } from '@noble/ciphers/aes.js'
import { chacha20poly1305 } from '@noble/ciphers/chacha.js'
import type { ECDSA } from '@noble/curves/abstract/weierstrass.js'
import { p256, p384, p521 } from '@noble/curves/nist.js'

type Cipher = (
  key: Uint8Array,
  nonce: Uint8Array,
  associated: Uint8Array,
) => { encrypt(plain: Uint8Array): Uint8Array; decrypt(sealed: Uint8Array): Uint8Array }

/** `id` stands for the type in a backup. */
export type KeyType = { readonly id: number } & (
  | SymmetricType
  | EcdsaType
  | { readonly kind: 'rsa'; readonly bits: number }
  | { readonly kind: 'ed25519' | 'hmac' }
)

interface SymmetricType {
  readonly kind: 'symmetric'
  readonly bytes: number
  readonly cipher: Cipher
  /** The name of the Go package, with which the cipher's error messages begin. */
  readonly goPackage: string
}

export interface EcdsaType {
  readonly kind: 'ecdsa'
  readonly curve: ECDSA
  readonly curveName: string
  /** The object identifier, encoded and in hexadecimal. */
  readonly curveId: string
}

export type KeyTypeName =
  | `aes${128 | 256}-gcm96`
  | 'chacha20-poly1305'
  | `ecdsa-p${256 | 384 | 521}`
  | 'ed25519'
  | `rsa-${2048 | 3072 | 4096}`
  | 'hmac'

export const KEY_TYPES: Readonly<Record<KeyTypeName, KeyType>> = {
  'aes128-gcm96': { id: 8, kind: 'symmetric', bytes: 16, cipher: gcm, goPackage: 'cipher' },
  'aes256-gcm96': { id: 0, kind: 'symmetric', bytes: 32, cipher: gcm, goPackage: 'cipher' },
  'chacha20-poly1305': { id: 5, kind: 'symmetric', bytes: 32, cipher: chacha20poly1305, goPackage: 'chacha20poly1305' },
  'ecdsa-p256': { id: 1, kind: 'ecdsa', curve: p256, curveName: 'P-256', curveId: '2a8648ce3d030107' },
  'ecdsa-p384': { id: 6, kind: 'ecdsa', curve: p384, curveName: 'P-384', curveId: '2b81040022' },
  'ecdsa-p521': { id: 7, kind: 'ecdsa', curve: p521, curveName: 'P-521', curveId: '2b81040023' },
  ed25519: { id: 2, kind: 'ed25519' },
  'rsa-2048': { id: 3, kind: 'rsa', bits: 2048 },
  'rsa-3072': { id: 9, kind: 'rsa', bits: 3072 },
  'rsa-4096': { id: 4, kind: 'rsa', bits: 4096 },
  hmac: { id: 11, kind: 'hmac' },
}

export const DEFAULT_KEY_TYPE = 'aes256-gcm96'

export const isKeyType = (name: unknown): name is KeyTypeName =>
  typeof name === 'string' && Object.hasOwn(KEY_TYPES, name)

export const canEncrypt = ({ kind }: KeyType): boolean => kind === 'symmetric' || kind === 'rsa'
export const canSign = ({ kind }: KeyType): boolean => kind !== 'symmetric' && kind !== 'hmac'
export const canDerive = ({ kind }: KeyType): boolean => kind === 'symmetric' || kind === 'ed25519'

/** Returns the size of an RSA key type in bits, or 0 for any other value. */
export function rsaBitsOf(name: unknown): number {
  const type = isKeyType(name) ? KEY_TYPES[name] : null
  return type?.kind === 'rsa' ? type.bits : 0
}
