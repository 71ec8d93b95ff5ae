/**
 * Implements `CryptoPort` with real cryptography. Random bytes come from node:crypto, because libsodium draws four
 * random bytes for each byte that it returns.
 */

import { hmac } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { randomFillSync, randomUUID } from 'node:crypto'
import { hex, SEAL_NONCE_BYTES, utf8, type CryptoPort } from '@fourtwelve/protocol'
import type { SavedKeys } from '@fourtwelve/vault-node'
import { openFormat2 } from './format-2-cipher.ts'
import { useCiphers } from './token-ciphers.ts'

/** The secrets of one cluster, which sign and encrypt its tokens. */
export interface ClusterKeys {
  /**
   * The key that signs tokens and index headers: a UUID whose 36 ASCII bytes are the HMAC key
   * (docs/vault/formats.md#signing-key).
   */
  readonly indexKey: string
  /** The 32-byte key that encrypts batch tokens. */
  readonly sealKey: Uint8Array
  /** The 32-byte key with which ids are hashed for storage. */
  readonly saltKey: Uint8Array
}

export const generateKeys = (): ClusterKeys => ({
  indexKey: randomUUID(),
  sealKey: pooledRandom(KEY_BYTES),
  saltKey: pooledRandom(KEY_BYTES),
})

export const encodeKeys = ({ indexKey, sealKey, saltKey }: ClusterKeys): SavedKeys => ({
  indexKey,
  sealKey: hex(sealKey),
  saltKey: hex(saltKey),
})

export const decodeKeys = ({ indexKey, sealKey, saltKey }: SavedKeys): ClusterKeys => ({
  indexKey,
  sealKey: Uint8Array.from(Buffer.from(sealKey, 'hex')),
  saltKey: Uint8Array.from(Buffer.from(saltKey, 'hex')),
})

/**
 * Throws for invalid keys.
 * @param random replaces the random bytes of the operating system, for reproducible runs. It must return a new array.
 */
export function createRealCrypto(keys: ClusterKeys, random: (length: number) => Uint8Array = pooledRandom): CryptoPort {
  checkKeys(keys)
  const sealKey = keys.sealKey.slice()
  const saltKey = keys.saltKey.slice()
  // Use @noble instead of node:crypto, where each HMAC is a native object that hashes the key again and that the
  // garbage collector must finalize.
  const keyed = hmac.create(sha256, utf8(keys.indexKey))
  const reused = keyed.clone()
  return {
    random,
    mac: (data) => keyed._cloneInto(reused).update(data).digest(),
    seal: (plain, nonce) => seal(plain, nonce, sealKey),
    open: (sealed, nonce) => open(sealed, nonce, sealKey),
    openFormat2: (blob) => openFormat2(blob, sealKey),
    saltedId: (id) => `h${useCiphers().hash(utf8(id), saltKey)}`,
  }
}

const KEY_BYTES = 32
const SEAL_TAG_BYTES = 16
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

function checkKeys(keys: ClusterKeys): void {
  if (!UUID.test(keys.indexKey)) {
    throw new Error('indexKey of the cluster keys must be a UUID in lower case: create keys with generateKeys()')
  }
  for (const name of ['sealKey', 'saltKey'] as const) {
    if (keys[name].length !== KEY_BYTES) {
      throw new Error(
        `${name} of the cluster keys has ${keys[name].length} bytes, not ${KEY_BYTES}: create keys with generateKeys()`,
      )
    }
  }
}

function seal(plain: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array {
  if (nonce.length !== SEAL_NONCE_BYTES) {
    throw new Error(`a nonce must have ${SEAL_NONCE_BYTES} bytes, not ${nonce.length}: get them from random()`)
  }
  return useCiphers().encrypt(plain, nonce, key)
}

function open(sealed: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array | null {
  if (nonce.length !== SEAL_NONCE_BYTES || sealed.length < SEAL_TAG_BYTES) return null
  return useCiphers().decrypt(sealed, nonce, key)
}

/**
 * Random bytes are fetched in bulk. Filling the pool takes as long as fetching thirty ids, and is enough for hundreds.
 */
const POOL_BYTES = 16 * 1024

const pool = new Uint8Array(POOL_BYTES)
let used = POOL_BYTES

/** Random bytes of the operating system, in a new array. No byte is returned twice. */
function pooledRandom(length: number): Uint8Array {
  if (length > POOL_BYTES) return randomFillSync(new Uint8Array(length))
  const bytes = new Uint8Array(length)
  if (used + bytes.length > POOL_BYTES) {
    randomFillSync(pool)
    used = 0
  }
  const end = used + bytes.length
  bytes.set(pool.subarray(used, end))
  // Erase the used bytes, so that the pool keeps no copy of keys and ids.
  pool.fill(0, used, end)
  used = end
  return bytes
}
