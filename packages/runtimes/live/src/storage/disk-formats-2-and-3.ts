/** How the disks of earlier releases are read. They have today's tables, without checksums. */

import { walIndex } from '@fourtwelve/protocol'
import {
  createUnpack,
  decodeRow,
  requireFormat,
  toEntries,
  type PackedRow,
  type RowSpan,
  type StoredPair,
} from './rows.ts'
import { DISK_FORMAT, type DiskFormat } from './tables.ts'

/**
 * Returns a row's first and last index. It decodes all entries, because without a checksum nothing else shows that they
 * are readable.
 */
const toSpan = (row: PackedRow): RowSpan => ({ first: row[2], last: walIndex(row[2] + toEntries(row).length - 1) })

const FORMAT_3: DiskFormat = {
  ...DISK_FORMAT,
  verify: (_table, _key, stored) => stored,
  readSpan: (bytes) => toSpan(decodeRow(bytes)),
}

/**
 * Format 2 does not use msgpackr's records, so the bytes that now identify a record structure are plain numbers there.
 */
const unpackPlain = createUnpack(() => ({ useRecords: false, int64AsType: 'number' }))

const decodePlainRow = (bytes: Uint8Array): PackedRow => requireFormat(unpackPlain(bytes), 2) as PackedRow

const FORMAT_2: DiskFormat = {
  ...FORMAT_3,
  decodeRow: decodePlainRow,
  readSpan: (bytes) => toSpan(decodePlainRow(bytes)),
  unpackSlice: (bytes) => unpackPlain(bytes) as StoredPair[],
  unpackMeta: unpackPlain,
  hardStateKey: 'ballot',
}

export const EARLIER_DISK_FORMATS: ReadonlyMap<number, DiskFormat> = new Map([
  [2, FORMAT_2],
  [3, FORMAT_3],
])
