/** The tables in the LMDB file of a node, and their formats. */

import type { LogPosition } from '@fourtwelve/vault-node'
import { existsSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { open, type Database, type RootDatabase } from 'lmdb'
import { DiskDamage, verifyChecksum } from './checksum.ts'
import { describeMissingRoom } from './disk-room.ts'
import { restrictToOwner } from './file-system.ts'
import { decodeRow, readSpan, unpackMeta, unpackSlice } from './rows.ts'

export const TABLE_NAMES = ['log', 'state-a', 'state-b', 'meta'] as const
export type TableName = (typeof TABLE_NAMES)[number]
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
  readonly decodeRow: typeof decodeRow
  readonly readSpan: typeof readSpan
  readonly unpackSlice: typeof unpackSlice
  readonly unpackMeta: typeof unpackMeta
  readonly hardStateKey: string
}

export const DISK_FORMAT: DiskFormat = {
  verify: verifyChecksum,
  decodeRow,
  readSpan,
  unpackSlice,
  unpackMeta,
  hardStateKey: 'hard-state',
}

/**
 * Makes lmdb start its writer only when a turn of the event loop has ended. By default, the writer starts after 1,000
 * operations or 4 MB, and waits for the rest of the turn. A thread that ends in that turn would never exit, because it
 * waits for the writer. lmdb does not document this option, so `ending-threads.slow.test.ts` checks its effect.
 */
const WHOLE_TURNS = { batchStartThreshold: Number.POSITIVE_INFINITY }

/**
 * Opens a node's LMDB file. The mode `existing` throws DiskDamage for a missing table, and the other modes create it.
 */
export function openTables(path: string, mode: 'durable' | 'nosync' | 'existing'): Tables {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  const missingRoom = existsSync(`${path}-lock`) ? null : describeMissingRoom(dirname(path), 1)
  if (missingRoom !== null) throw new Error(missingRoom)
  const root = open({
    path,
    noSubdir: true,
    encoding: 'binary',
    maxDbs: 8,
    ...WHOLE_TURNS,
    ...(mode === 'nosync' ? { noSync: true } : { overlappingSync: false }),
  })
  const openTable = (name: TableName): Table => {
    const options = { name, encoding: 'binary', create: mode !== 'existing' } as const
    const table = root.openDB(name === 'meta' ? options : { ...options, keyEncoding: 'uint32' }) as Table | undefined
    if (table === undefined) throw new DiskDamage(`its table "${name}" is missing`)
    return table
  }
  try {
    for (const file of [path, `${path}-lock`]) restrictToOwner(file)
    return {
      root,
      log: openTable('log'),
      'state-a': openTable('state-a'),
      'state-b': openTable('state-b'),
      meta: openTable('meta'),
    }
  } catch (error) {
    // The caller cannot close the file, and Windows could not remove it while it is mapped.
    void root.close()
    throw error
  }
}

export function readMeta<T>({ meta }: Tables, format: DiskFormat, key: string): T | null {
  const stored = meta.get(key)
  return stored === undefined ? null : (format.unpackMeta(format.verify('meta', key, stored)) as T)
}
