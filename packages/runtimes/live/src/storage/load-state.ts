/** Reads the state of a node from its tables. */

import { mixNumber, NO_INDEX, walIndex, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { copyOf, type HardState, type LogPosition, type StateLoader, type WholeToken } from '@fourtwelve/vault-node'
import { isNativeAccelerationEnabled } from 'msgpackr'
import { DiskDamage } from './checksum.ts'
import type { LoadedState } from './node-storage.ts'
import { TokenPacker } from './packed-tokens.ts'
import {
  countEntries,
  isCreation,
  isToken,
  toEntries,
  toEntry,
  toPairs,
  type PackedRow,
  type Slice,
  type StoredPair,
} from './rows.ts'
import { readMeta, type CheckpointRecord, type DiskFormat, type Tables } from './tables.ts'

/** Returns null for a new disk. */
export function loadState(tables: Tables, format: DiskFormat): LoadedState | null {
  const checkpoint = readMeta<CheckpointRecord>(tables, format, 'checkpoint')
  if (checkpoint === null) return null
  const { index, term, chain } = checkpoint
  const hardState = readMeta<HardState>(tables, format, format.hardStateKey)
  const committed = readMeta<WalIndex>(tables, format, 'committed') ?? NO_INDEX
  return {
    index,
    term,
    chain,
    entries: readEntries(tables, format, index),
    hardState,
    committed,
    pairs: readPairs(readSlices(tables, format, checkpoint), format),
    loadInto(loader, through) {
      for (const bytes of readSlices(tables, format, checkpoint)) loadSlice(loader, format.unpackSlice(bytes))
      let position: LogPosition = { index, term, chain }
      for (const { key, end } of listRows(tables, index)) {
        if (position.index >= through) break
        position = loadRow(loader, readRow(tables, format, key), position, Math.min(end, through))
      }
      return { ...position, hardState, committed, entries: readEntries(tables, format, position.index) }
    },
  }
}

/** Throws DiskDamage if the checkpoint cannot be decoded, or if the log after it has a gap. */
export function verifyState(tables: Tables, format: DiskFormat): void {
  const checkpoint = readMeta<CheckpointRecord>(tables, format, 'checkpoint')
  if (checkpoint === null) throw new DiskDamage('its checkpoint is missing')
  for (const bytes of readSlices(tables, format, checkpoint))
    if (format.unpackSlice(bytes).some((part) => !isToken(part) && typeof part[0] !== 'string'))
      throw new DiskDamage('its checkpoint is invalid')
  let last: number = checkpoint.index
  for (const { key, end } of listRows(tables, checkpoint.index)) {
    // `getBinaryFast` avoids a copy, which is safe because the row's bytes are not kept.
    const row = format.readSpan(verifyRow(format, key, tables.log.getBinaryFast(key)))
    requireNoGap(last, key)
    if (row.first !== key) throw new DiskDamage(`entry ${key} of its log is missing`)
    last = Math.max(last, Math.min(end, row.last))
  }
}

function requireNoGap(last: number, next: number): void {
  if (next > last + 1) throw new DiskDamage(`entry ${last + 1} of its log is missing`)
}

/**
 * Copies a token's ids if msgpackr's native decoder is in use, because that decoder returns slices that keep one long
 * string in memory. The npm package does not include it.
 */
const detachIds = (token: WholeToken): WholeToken =>
  isNativeAccelerationEnabled ? { ...token, saltedId: copyOf(token.saltedId), accessor: copyOf(token.accessor) } : token

function loadSlice(loader: StateLoader, slice: Slice): void {
  for (const part of slice) {
    if (isToken(part)) loader.addToken(detachIds(part))
    else loader.change({ key: part[0], value: part[1] })
  }
}

/** Loads the entries of a row that are after `position`, up to `end`. Returns the position after them. */
function loadRow(loader: StateLoader, row: PackedRow, position: LogPosition, end: number): LogPosition {
  const [, cluster, first, parts] = row
  let { index, term, chain } = position
  requireNoGap(index, first)
  const tokens = new TokenPacker()
  let next = first
  for (const part of parts) {
    const start = next
    next = walIndex(start + countEntries(part))
    if (isCreation(part) && start > index && next - 1 <= end) {
      loader.addToken(detachIds(tokens.unpack(part[0])))
      index = walIndex(next - 1)
      term = part[1]
      for (const digest of part[3]) chain = mixNumber(chain, digest)
      continue
    }
    for (const entry of isCreation(part)
      ? tokens.unpackCreation(part, cluster, start)
      : [toEntry(part, cluster, start)]) {
      if (entry.index <= index || entry.index > end) continue
      for (const change of entry.changes) loader.change(change)
      index = entry.index
      term = entry.term
      chain = mixNumber(chain, entry.digest)
    }
  }
  return { index, term, chain }
}

interface StoredRow {
  /** The row's key in LMDB, which is the index of its first entry. */
  readonly key: number
  /** The highest index that is valid in this row. If the next row starts inside this one, it replaces the rest. */
  readonly end: number
}

/** Lists the rows that may have entries after `after`. */
function listRows({ log }: Tables, after: WalIndex): readonly StoredRow[] {
  const [start = 0] = log.getKeys({ start: after + 1, reverse: true, limit: 1 })
  const keys = Array.from(log.getKeys({ start }), Number)
  return keys.map((key, at) => ({ key, end: (keys[at + 1] ?? Number.POSITIVE_INFINITY) - 1 }))
}

const readRow = ({ log }: Tables, format: DiskFormat, key: number): PackedRow =>
  format.decodeRow(verifyRow(format, key, log.get(key)))

function verifyRow(format: DiskFormat, key: number, stored: Uint8Array | undefined): Uint8Array {
  if (stored === undefined) throw new DiskDamage('its table "log" is incomplete')
  return format.verify('log', key, stored)
}

function* readEntries(tables: Tables, format: DiskFormat, after: WalIndex): Generator<WalEntry> {
  for (const { key, end } of listRows(tables, after))
    for (const entry of toEntries(readRow(tables, format, key)))
      if (entry.index > after && entry.index <= end) yield entry
}

function* readSlices(tables: Tables, format: DiskFormat, { place, slices }: CheckpointRecord): Generator<Uint8Array> {
  for (let slice = 0; slice < slices; slice++) {
    const stored = tables[place].get(slice)
    if (stored === undefined) throw new DiskDamage(`slice ${slice} of ${slices} of its checkpoint is missing`)
    yield format.verify(place, slice, stored)
  }
}

function* readPairs(slices: Iterable<Uint8Array>, format: DiskFormat): Generator<StoredPair> {
  for (const bytes of slices) yield* format.unpackSlice(bytes).flatMap(toPairs)
}
