/** Ciphertexts in Vault's format: `vault:v1:`, then in base64 either nonce, data and tag, or one block of RSA. */

import { base64, type CryptoPort } from '@fourtwelve/protocol'
import {
  applyRsaPrivate,
  applyRsaPublic,
  decodeGoBase64,
  padOaep,
  padPkcs1,
  unpadOaep,
  unpadPkcs1,
} from '@fourtwelve/vault-sdk/formats'
import { hmac } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { concatBytes } from '@noble/hashes/utils.js'
import { decodeBase64, fail, reject, valueOr } from './failure.ts'
import { canEncrypt, KEY_TYPES } from './key-types.ts'
import { checkVersion, chooseVersion, deriveSecret, findVersion, splitVersion, withVersion, type Key } from './key.ts'

export interface CipherOptions {
  /** The context of a derived key. */
  readonly derivation: Uint8Array
  /** The associated data in base64. */
  readonly associated?: string
  /** Whether RSA uses PKCS #1 v1.5 padding instead of OAEP. */
  readonly isPkcs1?: boolean
}

const NONCE_BYTES = 12
const NONCE_KEY_BYTES = 32

const decodeAssociated = ({ associated = '' }: CipherOptions): Uint8Array =>
  valueOr(decodeGoBase64(associated), (error) =>
    fail(`unable to get associated_data/additional_data from factory[0]: ${error}`),
  )

/** `requested` is the key version to use, or 0 for the latest. */
export function encrypt(
  crypto: CryptoPort,
  key: Key,
  requested: number,
  plain: Uint8Array,
  options: CipherOptions,
): { readonly ciphertext: string; readonly key_version: number } {
  if (!canEncrypt(KEY_TYPES[key.type])) reject(`message encryption not supported for key type ${key.type}`)
  const number = chooseVersion(key, requested, 'encryption')
  return { ciphertext: withVersion(number, base64(seal(crypto, key, number, plain, options))), key_version: number }
}

function seal(crypto: CryptoPort, key: Key, number: number, plain: Uint8Array, options: CipherOptions): Uint8Array {
  const type = KEY_TYPES[key.type]
  if (type.kind === 'symmetric') {
    const secret = deriveSecret(key, number, options.derivation, type.bytes + (key.convergent ? NONCE_KEY_BYTES : 0))
    const nonce = key.convergent
      ? hmac(sha256, secret.subarray(type.bytes), plain).subarray(0, NONCE_BYTES)
      : crypto.random(NONCE_BYTES)
    const cipher = type.cipher(secret.subarray(0, type.bytes), nonce, decodeAssociated(options))
    return concatBytes(nonce, cipher.encrypt(plain))
  }
  const length = type.kind === 'rsa' ? type.bits / 8 : 0
  const { rsa = {} } = findVersion(key, number)
  const block = options.isPkcs1 === true ? padPkcs1(plain, length, crypto) : padOaep(plain, sha256, length, crypto)
  const sealed = block === null ? null : applyRsaPublic(rsa, block)
  return sealed ?? fail('failed to RSA encrypt the plaintext: crypto/rsa: message too long for RSA key size')
}

export function decrypt(crypto: CryptoPort, key: Key, ciphertext: string, options: CipherOptions): Uint8Array {
  const type = KEY_TYPES[key.type]
  if (!canEncrypt(type)) reject(`message decryption not supported for key type ${key.type}`)
  const [given, encoded] = splitVersion(ciphertext, 'ciphertext')
  // Version 0 means version 1, because early releases of Vault counted from 0.
  const number = given === 0 ? 1 : given
  checkVersion(key, number, 'ciphertext')
  const sealed = decodeBase64(encoded, () => 'invalid ciphertext: could not decode base64')
  if (type.kind !== 'symmetric') {
    const block = applyRsaPrivate(findVersion(key, number).rsa ?? {}, sealed, crypto.rsa)
    const plain = block === null ? null : options.isPkcs1 === true ? unpadPkcs1(block) : unpadOaep(block, sha256)
    return plain ?? fail('failed to RSA decrypt the ciphertext: crypto/rsa: decryption error')
  }
  const secret = deriveSecret(key, number, options.derivation, type.bytes)
  const associated = decodeAssociated(options)
  if (sealed.length < NONCE_BYTES) reject('invalid ciphertext length')
  const cipher = type.cipher(secret, sealed.subarray(0, NONCE_BYTES), associated)
  try {
    return cipher.decrypt(sealed.subarray(NONCE_BYTES))
  } catch {
    return reject(`${type.goPackage}: message authentication failed`)
  }
}
