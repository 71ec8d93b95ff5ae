/**
 * The cipher of batch tokens, and the hash of service tokens. libsodium is the fastest at both, but loading it would
 * delay every start. So a thread begins with @noble, which gives the same bytes, and loads libsodium once it is busy.
 */

import { createRequire } from 'node:module'
import { chacha20poly1305 } from '@noble/ciphers/chacha.js'
import { blake2b } from '@noble/hashes/blake2.js'
import type libsodium from 'libsodium-wrappers'
import { hex } from '@fourtwelve/protocol'

export interface TokenCiphers {
  /** Encrypts with ChaCha20-Poly1305. */
  encrypt(plain: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array
  /** Returns null if the authentication tag is invalid. */
  decrypt(sealed: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array | null
  /** Returns the keyed BLAKE2b hash in hexadecimal. */
  hash(data: Uint8Array, key: Uint8Array): string
}

const HASH_BYTES = 32
/** A thread loads libsodium after this many operations. Starting a cluster and running a short test take fewer. */
const USES_WITHOUT_SODIUM_MAX = 500

/** Returns null if `decrypt` throws an error that contains `message`. Any other error is a bug, and is rethrown. */
function unlessInvalid(message: string, decrypt: () => Uint8Array): Uint8Array | null {
  try {
    return decrypt()
  } catch (error) {
    if (error instanceof Error && error.message.includes(message)) return null
    throw error
  }
}

export const NOBLE: TokenCiphers = {
  encrypt: (plain, nonce, key) => chacha20poly1305(key, nonce).encrypt(plain),
  decrypt: (sealed, nonce, key) => unlessInvalid('invalid tag', () => chacha20poly1305(key, nonce).decrypt(sealed)),
  hash: (data, key) => hex(blake2b(data, { key, dkLen: HASH_BYTES })),
}

export async function loadSodium(): Promise<TokenCiphers> {
  // A node's bundle runs from a code cache, where `import()` does not work.
  const sodium = createRequire(import.meta.url)('libsodium-wrappers') as typeof libsodium
  await sodium.ready
  return {
    encrypt: (plain, nonce, key) => sodium.crypto_aead_chacha20poly1305_ietf_encrypt(plain, null, null, nonce, key),
    decrypt: (sealed, nonce, key) =>
      unlessInvalid('ciphertext cannot be decrypted', () =>
        sodium.crypto_aead_chacha20poly1305_ietf_decrypt(null, sealed, null, nonce, key),
      ),
    hash: (data, key) => sodium.crypto_generichash(HASH_BYTES, data, key, 'hex'),
  }
}

let ciphers = NOBLE
let uses = 0

export function useCiphers(): TokenCiphers {
  // If libsodium cannot load, for example without WebAssembly, the thread keeps using the slower @noble.
  if (++uses === USES_WITHOUT_SODIUM_MAX)
    loadSodium().then(
      (loaded) => (ciphers = loaded),
      () => undefined,
    )
  return ciphers
}
