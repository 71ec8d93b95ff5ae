/** Writes the disks of an earlier release in today's format, into another directory. The old ones are only read. */

import { mixNumber, term, type Micros, type NodeId, type StoredValue, type Term } from '@fourtwelve/protocol'
import { convertFormat2State, type LogPosition } from '@fourtwelve/vault-node'
import { databaseFile, nodeDir } from './cluster-dir.ts'
import { addChecksum } from '../storage/checksum.ts'
import { EARLIER_DISK_FORMATS } from '../storage/disk-formats-2-and-3.ts'
import { openLmdbStorage } from '../storage/lmdb-storage.ts'
import { loadState } from '../storage/load-state.ts'
import { openTables, TABLE_NAMES } from '../storage/tables.ts'

interface Migration {
  readonly format: number
  readonly from: string
  readonly to: string
  readonly nodes: readonly NodeId[]
  readonly now: Micros
}

export async function migrateDisks(migration: Migration): Promise<void> {
  const { format, from, to, nodes } = migration
  if (format === 2) return convertDisks(migration)
  for (const node of nodes) await copyWithChecksums(databaseFile(from, node), databaseFile(to, node))
}

async function copyWithChecksums(from: string, to: string): Promise<void> {
  const source = openTables(from, 'existing')
  try {
    const target = openTables(to, 'durable')
    try {
      target.root.transactionSync(() => {
        for (const name of TABLE_NAMES)
          for (const { key, value } of source[name].getRange({}))
            target[name].putSync(key, addChecksum(name, key, value))
      })
    } finally {
      await target.root.close()
    }
  } finally {
    await source.root.close()
  }
}

/**
 * Migrates disks of format 2. All nodes get the state of the node with the most up-to-date log, which has every
 * committed entry. The log index is preserved, because issued tokens contain it.
 */
async function convertDisks({ format, from, to, nodes, now }: Migration): Promise<void> {
  let newest: ReplayedDisk | null = null
  let lastTerm = term(0)
  for (const node of nodes) {
    const disk = await replayDisk(databaseFile(from, node), format)
    lastTerm = term(Math.max(lastTerm, disk.votedIn, disk.end.term))
    if (newest === null || isNewer(disk.end, newest.end)) newest = disk
  }
  if (newest === null) throw new Error('a cluster must have a node')
  const pairs = convertFormat2State(newest.values, now)
  for (const node of nodes) {
    const storage = openLmdbStorage(nodeDir(to, node), 'durable', () => undefined)
    try {
      storage.saveHardState({ term: lastTerm, votedFor: null })
      await storage.install(newest.end, pairs)
    } finally {
      await storage.close()
    }
  }
}

const isNewer = (a: LogPosition, b: LogPosition): boolean => (a.term === b.term ? a.index > b.index : a.term > b.term)

interface ReplayedDisk {
  readonly values: ReadonlyMap<string, StoredValue>
  readonly end: LogPosition
  readonly votedIn: Term
}

async function replayDisk(path: string, format: number): Promise<ReplayedDisk> {
  const tables = openTables(path, 'existing')
  try {
    const diskFormat = EARLIER_DISK_FORMATS.get(format)
    const loaded = diskFormat === undefined ? null : loadState(tables, diskFormat)
    if (loaded === null) throw new Error(`${path} has no state of format ${format}`)
    const values = new Map(loaded.pairs)
    let end: LogPosition = loaded
    for (const entry of loaded.entries) {
      for (const { key, value } of entry.changes) {
        if (value === null) values.delete(key)
        else values.set(key, value)
      }
      end = { index: entry.index, term: entry.term, chain: mixNumber(end.chain, entry.digest) }
    }
    return { values, end, votedIn: loaded.hardState?.term ?? end.term }
  } finally {
    await tables.root.close()
  }
}
