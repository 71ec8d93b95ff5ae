/** Decodes UTF-8, or the UTF-16 with a byte order mark that PowerShell and Excel save. */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { tryOr } from '@fourtwelve/text'
import { TextDecoder } from 'node:util'

export const INVALID_BYTES = 'has bytes that are not valid UTF-8: save the file as UTF-8'

/** Creates the decoder for a file that begins with `start`. Unless it is `fatal`, invalid bytes become U+FFFD. */
export const createDecoder = (start: Uint8Array, fatal: boolean = false): TextDecoder =>
  new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal })

/** Decodes a log, or a file that is only searched. Invalid bytes become U+FFFD. */
export const decodeLossily = (bytes: Uint8Array): string => createDecoder(bytes).decode(bytes)

export function decodeText(bytes: Uint8Array): { readonly text: string } | { readonly error: string } {
  try {
    return { text: createDecoder(bytes, true).decode(bytes) }
  } catch {
    return { error: `line ${findInvalidLine(bytes)} ${INVALID_BYTES}` }
  }
}

/**
 * Returns the line of the first invalid byte. It searches for the longest start of the file that can be decoded,
 * because looking for U+FFFD would also find that character in a valid file.
 */
function findInvalidLine(bytes: Uint8Array): number {
  const decodeStart = (length: number): string | null =>
    tryOr(null, () => createDecoder(bytes, true).decode(bytes.subarray(0, length), { stream: true }))
  let [valid, invalid] = [0, bytes.length + 1]
  while (invalid - valid > 1) {
    const middle = Math.floor((valid + invalid) / 2)
    if (decodeStart(middle) === null) invalid = middle
    else valid = middle
  }
  return (decodeStart(valid) ?? '').split('\n').length
}
