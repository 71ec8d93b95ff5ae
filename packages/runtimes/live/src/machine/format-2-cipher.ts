/** The cipher of batch tokens from data directories of format 2: XChaCha20-Poly1305. */

import { tryOr } from '@fourtwelve/text'
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'

const NONCE_BYTES = 24

/** `blob` starts with its nonce. Returns null if it is too short, or was not sealed with this key. */
export function openFormat2(blob: Uint8Array, key: Uint8Array): Uint8Array | null {
  const [nonce, sealed] = [blob.subarray(0, NONCE_BYTES), blob.subarray(NONCE_BYTES)]
  return tryOr(null, () => xchacha20poly1305(key, nonce).decrypt(sealed))
}
