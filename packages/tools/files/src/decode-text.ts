/** Decodes text in the encodings that people save it in. */

import { isUtf8 } from 'node:buffer'

/** PowerShell and Excel save UTF-16 with a byte order mark. Returns null without one. */
export function findUtf16(bytes: Buffer): 'utf-16le' | 'utf-16be' | null {
  const mark = bytes.toString('hex', 0, 2)
  return mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : null
}

/** Decodes UTF-16 or UTF-8. Anything else is read as Windows-1252, in which older Windows programs save text. */
export function decodeText(bytes: Buffer): string {
  const encoding = findUtf16(bytes) ?? (isUtf8(bytes) ? 'utf-8' : 'windows-1252')
  // Unless it decodes a stream, Node 20 takes Windows-1252 for Latin-1, which lacks € and the typographic quotes.
  return new TextDecoder(encoding).decode(bytes, { stream: encoding === 'windows-1252' })
}
