/** How the disks of earlier releases are read. They have today's tables, without checksums. */

import { createUnpack, requireFormat, type StoredPair } from './rows.ts'
import { DISK_FORMAT, type DiskFormat } from './tables.ts'

const FORMAT_3: DiskFormat = { ...DISK_FORMAT, verify: (_table, _key, stored) => stored }

/** Format 2 has no records, so it has numbers in the bytes that name a structure today. */
const unpackPlain = createUnpack(() => ({ useRecords: false, int64AsType: 'number' }))

const FORMAT_2: DiskFormat = {
  ...FORMAT_3,
  decodeRow: (bytes) => requireFormat(unpackPlain(bytes), 2),
  unpackSlice: (bytes) => unpackPlain(bytes) as StoredPair[],
  unpackMeta: unpackPlain,
  hardStateKey: 'ballot',
}

export const LEGACY_FORMATS: ReadonlyMap<number, DiskFormat> = new Map([
  [2, FORMAT_2],
  [3, FORMAT_3],
])
