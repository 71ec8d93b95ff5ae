/** An exported key works in OpenSSL, which shares no code with the engine. */

import * as openssl from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { BLUE, encode, mountTransit, OPEN, payloadOf } from './transit-mount.ts'

const { data } = mountTransit()
const blue = Buffer.from('blue')
const exported = (part: string, name: string): string => data(`export/${part}/${name}/1`).keys[1]
const secretOf = (part: string, name: string): Buffer => Buffer.from(exported(part, name), 'base64')

function open(cipher: string, key: Buffer, ciphertext: string, associated = ''): string {
  const sealed = payloadOf(ciphertext)
  const decipher = openssl.createDecipheriv(cipher, key, sealed.subarray(0, 12), { authTagLength: 16 })
  decipher.setAuthTag(sealed.subarray(-16)).setAAD(Buffer.from(associated))
  return Buffer.concat([decipher.update(sealed.subarray(12, -16)), decipher.final()]).toString()
}

describe.each([
  ['aes128-gcm96', 'aes-128-gcm'],
  ['aes256-gcm96', 'aes-256-gcm'],
  ['chacha20-poly1305', 'chacha20-poly1305'],
])('%s', (type, cipher) => {
  test('decrypts a ciphertext with associated data', () => {
    data(`keys/${type}`, { type, ...OPEN })
    const { ciphertext } = data(`encrypt/${type}`, { plaintext: BLUE, associated_data: encode('row 7') })
    expect(open(cipher, secretOf('encryption-key', type), ciphertext, 'row 7')).toBe('blue')
  })

  test('decrypts a convergent ciphertext, with the key and the nonce that HKDF derives', () => {
    const name = `${type}-derived`
    data(`keys/${name}`, { type, derived: true, convergent_encryption: true, ...OPEN })
    const { ciphertext } = data(`encrypt/${name}`, { plaintext: BLUE, context: encode('tenant') })
    const root = secretOf('encryption-key', name)
    const derived = Buffer.from(openssl.hkdfSync('sha256', root, '', 'tenant', root.length + 32))
    expect(open(cipher, derived.subarray(0, root.length), ciphertext)).toBe('blue')
    const nonce = openssl.createHmac('sha256', derived.subarray(root.length)).update('blue').digest()
    expect(payloadOf(ciphertext).subarray(0, 12)).toEqual(nonce.subarray(0, 12))
  })
})

test('an HMAC key gives the same HMAC', () => {
  data('keys/mac', { type: 'hmac', key_size: 48, ...OPEN })
  const expected = openssl.createHmac('sha3-256', secretOf('hmac-key', 'mac')).update('blue').digest()
  expect(payloadOf(data('hmac/mac/sha3-256', { input: BLUE }).hmac)).toEqual(expected)
})

test.each(['ecdsa-p256', 'ecdsa-p384', 'ecdsa-p521'])('%s signs and verifies in both directions', (type) => {
  const publicKey = data(`keys/${type}`, { type, ...OPEN }).keys[1].public_key
  const key = openssl.createPrivateKey(exported('signing-key', type))
  expect(openssl.createPublicKey(key).export({ type: 'spki', format: 'pem' })).toBe(publicKey)
  for (const [marshaling, dsaEncoding, encoding] of [
    ['asn1', 'der', 'base64'],
    ['jws', 'ieee-p1363', 'base64url'],
  ]) {
    const body = { input: BLUE, marshaling_algorithm: marshaling }
    const ours = payloadOf(data(`sign/${type}/sha2-512`, body).signature)
    expect(openssl.verify('sha512', blue, { key: publicKey, dsaEncoding }, ours)).toBe(true)
    const signature = `vault:v1:${openssl.sign('sha256', blue, { key, dsaEncoding }).toString(encoding)}`
    expect(data(`verify/${type}`, { ...body, signature }).valid).toBe(true)
    expect(data(`verify/${type}`, { ...body, signature, input: '' }).valid).toBe(false)
  }
})

test('a derived Ed25519 key signs with the public key that it names', () => {
  data('keys/ed', { type: 'ed25519', derived: true })
  const { signature, public_key } = data('sign/ed', { input: BLUE, context: BLUE })
  const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(public_key, 'base64').toString('base64url') }
  expect(openssl.verify(null, blue, { key, format: 'jwk' }, payloadOf(signature))).toBe(true)
  expect(data('verify/ed', { input: BLUE, context: BLUE, signature }).valid).toBe(true)
  expect(data('verify/ed', { input: BLUE, context: encode('other'), signature }).valid).toBe(false)
})

test('RSA encrypts and signs in both directions, with every padding', () => {
  const { RSA_PKCS1_PADDING, RSA_PKCS1_PSS_PADDING } = openssl.constants
  const publicKey = data('keys/rsa', { type: 'rsa-2048', ...OPEN }).keys[1].public_key
  const key = exported('encryption-key', 'rsa')
  expect(openssl.createPrivateKey(key).export({ type: 'pkcs1', format: 'pem' })).toBe(key)
  const { ciphertext } = data('encrypt/rsa', { plaintext: BLUE })
  expect(openssl.privateDecrypt({ key, oaepHash: 'sha256' }, payloadOf(ciphertext))).toEqual(blue)
  for (const [padding_scheme, options] of [
    ['oaep', { oaepHash: 'sha256' }],
    ['pkcs1v15', { padding: RSA_PKCS1_PADDING }],
  ]) {
    const theirs = `vault:v1:${openssl.publicEncrypt({ key: publicKey, ...options }, blue).toString('base64')}`
    const ours = data('encrypt/rsa', { plaintext: BLUE, padding_scheme }).ciphertext
    for (const one of [theirs, ours])
      expect(data('decrypt/rsa', { ciphertext: one, padding_scheme }).plaintext).toBe(BLUE)
  }
  for (const [name, hash] of Object.entries({ sha1: 'sha1', 'sha2-224': 'sha224', 'sha3-512': 'sha3-512' })) {
    const { signature } = data(`sign/rsa/${name}`, { input: BLUE, signature_algorithm: 'pkcs1v15' })
    expect(payloadOf(signature)).toEqual(openssl.sign(hash, blue, key))
  }
  for (const [salt_length, saltLength] of Object.entries({ auto: 222, hash: 32, 5: 5 })) {
    const options = { key, padding: RSA_PKCS1_PSS_PADDING, saltLength }
    const ours = payloadOf(data('sign/rsa', { input: BLUE, salt_length }).signature)
    expect(openssl.verify('sha256', blue, options, ours)).toBe(true)
    const signature = `vault:v1:${openssl.sign('sha256', blue, options).toString('base64')}`
    expect(data('verify/rsa', { input: BLUE, signature, salt_length }).valid).toBe(true)
    expect(data('verify/rsa', { input: BLUE, signature, salt_length: 6 }).valid).toBe(false)
  }
})
