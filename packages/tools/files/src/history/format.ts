/**
 * Detects the format of a history by its first bytes, and recognizes files that are not histories. NDJSON starts with
 * `{`. A MessagePack frame starts with its length, below 2^24 and so with a zero byte, and then a map.
 */

import { FRAME_HEADER_BYTES } from './writer.ts'

const WHITESPACE = new Set([0x20, 0x09, 0x0a, 0x0d])
const OPENING_BRACE = 0x7b
const OPENING_BRACKET = 0x5b

export type HistoryFormat = 'ndjson' | 'msgpack'

/** Other formats by their first bytes. */
const OTHER_FORMATS: readonly { readonly bytes: readonly number[]; readonly error: string }[] = [
  { bytes: [0x1f, 0x8b], error: 'it is compressed with gzip: decompress it with gunzip' },
  { bytes: [0x28, 0xb5, 0x2f, 0xfd], error: 'it is compressed with zstd: decompress it with unzstd' },
  { bytes: [0xfd, 0x37, 0x7a, 0x58, 0x5a], error: 'it is compressed with xz: decompress it with unxz' },
  { bytes: [0x42, 0x5a, 0x68], error: 'it is compressed with bzip2: decompress it with bunzip2' },
  { bytes: [0x50, 0x4b, 0x03, 0x04], error: 'it is a zip archive: extract it with unzip' },
]

const JSON_LIST = 'it is a JSON list: use one line for each record, without brackets and commas'
const UNKNOWN = 'use a file from `fourtwelve run --history` or `ctl history`, or see docs/reference/histories.md'

/** Returns the format of a history, or why the file is not a history. `start` must have at least the first byte. */
export function historyFormat(start: Uint8Array): HistoryFormat | { readonly error: string } {
  const first = start.find((byte) => !WHITESPACE.has(byte))
  if (first === OPENING_BRACE || first === undefined) return 'ndjson'
  if (first === OPENING_BRACKET) return { error: JSON_LIST }
  if (start[0] === 0 && startsMap(start[FRAME_HEADER_BYTES])) return 'msgpack'
  return OTHER_FORMATS.find(({ bytes }) => bytes.every((byte, at) => start[at] === byte)) ?? { error: UNKNOWN }
}

export const isBlank = (line: Uint8Array): boolean => line.every((byte) => WHITESPACE.has(byte))

/** Whether a byte starts a MessagePack map. A missing byte is accepted, because the file may be cut off. */
const startsMap = (byte: number | undefined): boolean =>
  byte === undefined || (byte >= 0x80 && byte <= 0x8f) || byte === 0xde || byte === 0xdf
