/** The largest keys and values that integrated storage accepts (docs/vault/secrets.md#entry-size). */

import { utf8, type JsonObject } from '@fourtwelve/protocol'

/** Storage keys contain request paths, so this also limits the length of a path. */
const KEY_LENGTH_MAX = 32_768

/** Returns Vault's error if a path is too long for a storage key, and otherwise null. */
export const pathSizeError = (path: string): string | null =>
  path.length <= KEY_LENGTH_MAX
    ? null
    : `put failed due to key being too large, max key size for integrated storage is ${KEY_LENGTH_MAX}`

const ENTRY_BYTES_MAX = 1_048_576
/** A character of JavaScript has at most three bytes in UTF-8. */
const BYTES_PER_CHARACTER_MAX = 3

/** Why a value cannot be stored; null when it can. Vault counts its encrypted form, which is a little longer. */
export function entrySizeError(value: JsonObject | null): string | null {
  const text = JSON.stringify(value)
  if (text.length * BYTES_PER_CHARACTER_MAX <= ENTRY_BYTES_MAX) return null
  const size = utf8(text).length
  if (size <= ENTRY_BYTES_MAX) return null
  return `put failed due to value being too large; got ${size} bytes, max: ${ENTRY_BYTES_MAX} bytes`
}
