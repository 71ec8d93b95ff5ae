/** UTF-8, hexadecimal and base64. A `from...` function returns null for any input that its encoder would not write. */

const encoder = new TextEncoder()
// `ignoreBOM` keeps the byte order mark in the text. Without it, two arrays of bytes would decode to the same text.
const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Buffers that encoders reuse: allocating one costs more than encoding. Nothing in them outlives a call. */
const SCRATCH_BYTES = 4096
const scratch = new Uint8Array(SCRATCH_BYTES)
const textScratch = new Uint8Array(SCRATCH_BYTES)
const scratchOf = (length: number): Uint8Array => (length <= SCRATCH_BYTES ? scratch : new Uint8Array(length))
const asciiDecoder = new TextDecoder('utf-8')

export const asciiText = (codes: Uint8Array): string => asciiDecoder.decode(codes)

/** Encodes a text as UTF-8. Most texts are ASCII, and take a faster path than `TextEncoder`. */
export const utf8 = (text: string): Uint8Array => asciiBytes(text, new Uint8Array(text.length)) ?? encoder.encode(text)

/** Writes ASCII text into `buffer`. Null if it is not ASCII. */
function asciiBytes(text: string, buffer: Uint8Array): Uint8Array | null {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    if (code > 127) return null
    buffer[i] = code
  }
  return buffer.length === text.length ? buffer : buffer.subarray(0, text.length)
}

export function fromUtf8(bytes: Uint8Array): string | null {
  try {
    return strictDecoder.decode(bytes)
  } catch {
    return null
  }
}

export function hex(bytes: Uint8Array): string {
  const codes = scratchOf(2 * bytes.length)
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0
    codes[2 * i] = HEX_CODES[byte >> 4] ?? 0
    codes[2 * i + 1] = HEX_CODES[byte & 15] ?? 0
  }
  return asciiText(codes.subarray(0, 2 * bytes.length))
}

export function fromHex(text: string): Uint8Array | null {
  if (text.length % 2 !== 0) return null
  const bytes = new Uint8Array(text.length / 2)
  for (let i = 0; i < bytes.length; i++) {
    const high = HEX_VALUES[text.charCodeAt(2 * i)] ?? NOT_IN_ALPHABET
    const low = HEX_VALUES[text.charCodeAt(2 * i + 1)] ?? NOT_IN_ALPHABET
    if (high === NOT_IN_ALPHABET || low === NOT_IN_ALPHABET) return null
    bytes[i] = (high << 4) | low
  }
  return bytes
}

const STANDARD = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const URL_SAFE = `${STANDARD.slice(0, 62)}-_`

const NOT_IN_ALPHABET = 255
function valuesOf(alphabet: string): Uint8Array {
  const values = new Uint8Array(128).fill(NOT_IN_ALPHABET)
  for (let i = 0; i < alphabet.length; i++) values[alphabet.charCodeAt(i)] = i
  return values
}
const HEX_DIGITS = '0123456789abcdef'
export const HEX_CODES: Uint8Array = codesOf(HEX_DIGITS)
const HEX_VALUES = valuesOf(HEX_DIGITS)
const STANDARD_CODES = codesOf(STANDARD)
const STANDARD_VALUES = valuesOf(STANDARD)
const URL_SAFE_CODES = codesOf(URL_SAFE)
const URL_SAFE_VALUES = valuesOf(URL_SAFE)

export function codesOf(alphabet: string): Uint8Array {
  return Uint8Array.from(alphabet, (letter) => letter.charCodeAt(0))
}

const PADDING_CODE = 61

function encode(parts: readonly Uint8Array[], alphabet: Uint8Array, padded: boolean): string {
  let length = 0
  for (const part of parts) length += part.length
  const codes = scratchOf(4 * Math.ceil(length / 3))
  let at = 0
  let group = 0
  let bytesInGroup = 0
  for (const part of parts) {
    for (let i = 0; i < part.length; i++) {
      group = (group << 8) | (part[i] ?? 0)
      if (++bytesInGroup < 3) continue
      codes[at++] = alphabet[group >> 18] ?? 0
      codes[at++] = alphabet[(group >> 12) & 63] ?? 0
      codes[at++] = alphabet[(group >> 6) & 63] ?? 0
      codes[at++] = alphabet[group & 63] ?? 0
      group = 0
      bytesInGroup = 0
    }
  }
  if (bytesInGroup > 0) {
    group <<= 8 * (3 - bytesInGroup)
    codes[at++] = alphabet[group >> 18] ?? 0
    codes[at++] = alphabet[(group >> 12) & 63] ?? 0
    if (bytesInGroup === 2) codes[at++] = alphabet[(group >> 6) & 63] ?? 0
    while (padded && at % 4 !== 0) codes[at++] = PADDING_CODE
  }
  return asciiText(codes.subarray(0, at))
}

/** Rejects trailing bits that are not zero, so that two texts never decode to the same bytes. */
function decode(text: string, values: Uint8Array): Uint8Array | null {
  if (text.length % 4 === 1) return null
  const bytes = new Uint8Array(Math.floor((text.length * 3) / 4))
  let bits = 0
  let bitCount = 0
  let at = 0
  for (let i = 0; i < text.length; i++) {
    const value = values[text.charCodeAt(i)] ?? NOT_IN_ALPHABET
    if (value === NOT_IN_ALPHABET) return null
    bits = ((bits << 6) | value) & 0xffff
    bitCount += 6
    if (bitCount >= 8) {
      bitCount -= 8
      bytes[at++] = (bits >> bitCount) & 255
    }
  }
  return (bits & ((1 << bitCount) - 1)) === 0 ? bytes : null
}

/** base64url of the concatenated parts, without padding, as in tokens. */
export const base64Url = (...parts: readonly Uint8Array[]): string => encode(parts, URL_SAFE_CODES, false)
export const fromBase64Url = (text: string): Uint8Array | null => decode(text, URL_SAFE_VALUES)

/** Standard base64 with padding, as in X-Vault-Index. */
export const base64 = (bytes: Uint8Array): string => encode([bytes], STANDARD_CODES, true)
export function base64OfText(text: string): string {
  const bytes = text.length <= SCRATCH_BYTES ? asciiBytes(text, textScratch) : null
  return base64(bytes ?? encoder.encode(text))
}
export function fromBase64(text: string): Uint8Array | null {
  if (text.length % 4 !== 0) return null
  return decode(text.replace(/={1,2}$/, ''), STANDARD_VALUES)
}

export function constantTimeEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  let difference = 0
  for (let i = 0; i < a.length; i++) difference |= (a[i] ?? 0) ^ (b[i] ?? 0)
  return difference === 0
}
