/** The two hashes of a service token, each with one key. Setting one up anew takes longer than hashing a token. */

import { hash } from 'node:crypto'
import { blake2b } from '@noble/hashes/blake2.js'

const SHA256_BLOCK_BYTES = 64
const SHA256_BYTES = 32

/** HMAC-SHA256 (RFC 2104), for a key of at most 64 bytes. `createHmac` takes three times as long. */
export function createMac(key: Uint8Array): (data: Uint8Array) => Uint8Array {
  const padKey = (pad: number): Uint8Array =>
    Uint8Array.from({ length: SHA256_BLOCK_BYTES }, (_, at) => (key[at] ?? 0) ^ pad)
  const innerKey = padKey(0x36)
  // Not from the pool of Buffer, because they have the key.
  const outer = Buffer.alloc(SHA256_BLOCK_BYTES + SHA256_BYTES)
  outer.set(padKey(0x5c))
  let inner = Buffer.alloc(0)
  return (data) => {
    const length = SHA256_BLOCK_BYTES + data.length
    if (inner.length !== length) inner = Buffer.alloc(length)
    inner.set(innerKey)
    inner.set(data, SHA256_BLOCK_BYTES)
    outer.write(hash('sha256', inner, 'binary'), SHA256_BLOCK_BYTES, 'binary')
    const text = hash('sha256', outer, 'binary')
    const mac = new Uint8Array(SHA256_BYTES)
    for (let at = 0; at < SHA256_BYTES; at++) mac[at] = text.charCodeAt(at)
    return mac
  }
}

const SALTED_BYTES = 32

/** BLAKE2b with a key, in hex. */
export function createSaltedHash(key: Uint8Array): (text: string) => string {
  const keyed = blake2b.create({ key, dkLen: SALTED_BYTES })
  const state = keyed.clone()
  const digest = Buffer.alloc(SALTED_BYTES)
  return (text) => {
    keyed._cloneInto(state).update(Buffer.from(text)).digestInto(digest)
    return digest.toString('hex')
  }
}
