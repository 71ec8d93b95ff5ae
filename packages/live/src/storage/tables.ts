/** The tables in the LMDB file of a node, and how its state is read from them. */

import { chmodSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { NO_INDEX, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import type { HardState } from '@fourtwelve/vault-node'
import { open, type Database, type RootDatabase } from 'lmdb'
import { DiskDamage, verifyChecksum } from './checksum.ts'
import type { LoadedState, LogPosition } from './node-storage.ts'
import { unpackMeta, unpackPairs, unpackRow, type StoredPair } from './rows.ts'

export const TABLE_NAMES = ['log', 'state-a', 'state-b', 'meta'] as const
type TableName = (typeof TABLE_NAMES)[number]
export type Slot = 'state-a' | 'state-b'

/** The keys of `meta` are names, and all others are numbers. */
type Table = Database<Uint8Array, string | number>

export interface Tables extends Readonly<Record<TableName, Table>> {
  readonly root: RootDatabase
}

/** Names the current checkpoint. */
export interface CheckpointRecord extends LogPosition {
  readonly place: Slot
  readonly slices: number
  readonly pairs: number
}

/** What differs between the formats of a disk. */
export interface DiskFormat {
  readonly verify: typeof verifyChecksum
  readonly unpackRow: (bytes: Uint8Array) => readonly WalEntry[]
  readonly unpackPairs: typeof unpackPairs
  readonly unpackMeta: typeof unpackMeta
  readonly hardStateKey: string
}

export const DISK_FORMAT: DiskFormat = {
  verify: verifyChecksum,
  unpackRow,
  unpackPairs,
  unpackMeta,
  hardStateKey: 'hard-state',
}

/** With `existing`, a missing table is damage. The other modes create what is missing. */
export function openTables(path: string, mode: 'durable' | 'nosync' | 'existing'): Tables {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  const root = open({
    path,
    noSubdir: true,
    encoding: 'binary',
    maxDbs: 8,
    ...(mode === 'nosync' ? { noSync: true } : { overlappingSync: false }),
  })
  for (const file of [path, `${path}-lock`]) chmodSync(file, 0o600)
  const openTable = (name: TableName): Table => {
    const options = { name, encoding: 'binary', create: mode !== 'existing' } as const
    const table = root.openDB(name === 'meta' ? options : { ...options, keyEncoding: 'uint32' }) as Table | undefined
    if (table === undefined) throw new DiskDamage(`its table "${name}" is missing`)
    return table
  }
  return {
    root,
    log: openTable('log'),
    'state-a': openTable('state-a'),
    'state-b': openTable('state-b'),
    meta: openTable('meta'),
  }
}

export function readMeta<T>({ meta }: Tables, format: DiskFormat, key: string): T | null {
  const stored = meta.get(key)
  return stored === undefined ? null : (format.unpackMeta(format.verify('meta', key, stored)) as T)
}

/** Returns null for a new disk. */
export function loadState(tables: Tables, format: DiskFormat): LoadedState | null {
  const checkpoint = readMeta<CheckpointRecord>(tables, format, 'checkpoint')
  if (checkpoint === null) return null
  const { index, term, chain } = checkpoint
  return {
    index,
    term,
    chain,
    entries: readEntries(tables, format, index),
    hardState: readMeta<HardState>(tables, format, format.hardStateKey),
    committed: readMeta<WalIndex>(tables, format, 'committed') ?? NO_INDEX,
    pairs: readSlices(tables, format, checkpoint),
  }
}

/** The log after `after`. A row that starts inside an earlier one replaces the rest of that one. */
function* readEntries({ log }: Tables, format: DiskFormat, after: WalIndex): Generator<WalEntry> {
  let row: readonly WalEntry[] = []
  for (const { key, value } of log.getRange({})) {
    const next = format.unpackRow(format.verify('log', key, value))
    for (const entry of row) if (entry.index > after && entry.index < Number(key)) yield entry
    row = next
  }
  for (const entry of row) if (entry.index > after) yield entry
}

function* readSlices(tables: Tables, format: DiskFormat, { place, slices }: CheckpointRecord): Generator<StoredPair> {
  for (let slice = 0; slice < slices; slice++) {
    const stored = tables[place].get(slice)
    if (stored === undefined) throw new DiskDamage(`slice ${slice} of ${slices} of its checkpoint is missing`)
    yield* format.unpackPairs(format.verify(place, slice, stored))
  }
}
