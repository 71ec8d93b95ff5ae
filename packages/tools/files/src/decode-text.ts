/** Decodes UTF-8, or the UTF-16 with a byte order mark that PowerShell and Excel save. */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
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
    return { error: describeInvalidBytes(decodeLossily(bytes)) }
  }
}

/** Returns the error for a text in which a decoder has replaced invalid bytes. The error names the first such line. */
export const describeInvalidBytes = (text: string): string =>
  `line ${text.slice(0, text.indexOf('\uFFFD')).split('\n').length} ${INVALID_BYTES}`
