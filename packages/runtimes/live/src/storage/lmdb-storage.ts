/**
 * The disk of a node in LMDB: the log in rows, and checkpoints that alternate between two databases.
 *
 * Invariants:
 * - All writes except the hard state are queued in order, so a crash or a failed write leaves a prefix of them.
 * - The hard state is written at once, so it can survive a crash without the writes that were queued before it. Raft
 *   allows that: the node has not acknowledged those rows, and a term may be newer than the last entry.
 * - The record that names a checkpoint follows its slices, and old rows are removed only once it is flushed.
 * - Only the checkpoint that started last is written. An earlier one has no effect.
 */

import { join } from 'node:path'
import type { WalIndex } from '@fourtwelve/protocol'
import { countTokenKeys, type LogPosition } from '@fourtwelve/vault-node'
import { writeGuarded, type ExitGuard } from '../machine/exit-guard.ts'
import { addChecksum } from './checksum.ts'
import { loadState } from './load-state.ts'
import type { CheckpointWriter, NodeStorage, StorageMode } from './node-storage.ts'
import { packMeta, isToken, packSlice, type StoredPair } from './rows.ts'
import {
  DISK_FORMAT,
  openTables,
  readMeta,
  TABLE_NAMES,
  type CheckpointRecord,
  type Slot,
  type TableName,
} from './tables.ts'
import { explainWriteError } from './write-errors.ts'
import { createWriteQueue } from './write-queue.ts'

/** The number of key-value pairs in each checkpoint slice when a snapshot is installed. */
const INSTALL_SLICE_PAIRS = 1024

export function openLmdbStorage(
  folder: string,
  mode: Exclude<StorageMode, 'memory'>,
  flushed: (through: WalIndex) => void,
  exitGuard?: ExitGuard,
): NodeStorage {
  const tables = openTables(join(folder, 'data.mdb'), mode)
  const { root, log, meta } = tables
  const writes = createWriteQueue(root)
  const put = (table: TableName, key: string | number, bytes: Uint8Array): void => {
    const value = addChecksum(table, key, bytes)
    writes.add(() => tables[table].put(key, value))
  }
  /** Maps each pending LMDB commit to the last index of the Raft log that it writes. */
  const logEnds = new Map<Promise<unknown>, WalIndex>()
  /** Increases when the storage is cleared or closed, which stops pending operations. */
  let generation = 0
  /** The number of the last checkpoint that was started. */
  let lastCheckpoint = 0

  // The current checkpoint's record is cached here, because LMDB returns a new value only after its commit.
  let current = readMeta<CheckpointRecord>(tables, DISK_FORMAT, 'checkpoint')

  /** Calls `flushed` once for all rows of an LMDB commit, because each call makes the node send messages. */
  const reportFlush = async (commit: Promise<unknown>): Promise<void> => {
    await commit
    const through = logEnds.get(commit)
    logEnds.delete(commit)
    if (through !== undefined) flushed(through)
  }

  const beginCheckpoint = ({ index, term, chain }: LogPosition): CheckpointWriter => {
    const number = ++lastCheckpoint
    const started = generation
    const before = current
    const slot: Slot = before?.place === 'state-a' ? 'state-b' : 'state-a'
    let slices = 0
    let written = 0
    writes.add(() => tables[slot].clearAsync())
    return {
      slice(parts) {
        if (number !== lastCheckpoint) return
        put(slot, slices, packSlice(parts))
        slices += 1
        for (const part of parts) written += isToken(part) ? countTokenKeys(part) : 1
      },
      async finish() {
        if (number !== lastCheckpoint) return
        const record: CheckpointRecord = { place: slot, slices, pairs: written, index, term, chain }
        put('meta', 'checkpoint', packMeta(record))
        current = record
        await writes.flushed()
        if (started !== generation) return
        // Clear the previous checkpoint's table, unless a newer checkpoint is already being written to it.
        if (number === lastCheckpoint && before !== null) writes.add(() => tables[before.place].clearAsync())
        // The row with `index` may have later entries, so it is kept.
        const keys = [...log.getKeys({ end: index + 1 })]
        for (const key of keys.slice(0, -1)) writes.add(() => log.remove(key))
      },
    }
  }

  return {
    load: () => loadState(tables, DISK_FORMAT),
    lastCheckpoint: () => current,
    append(row) {
      put('log', row.first, row.bytes)
      const commit = writes.flushed()
      if (!logEnds.has(commit)) void reportFlush(commit)
      logEnds.set(commit, row.last)
    },
    truncate(after, last) {
      for (const [commit, through] of logEnds) if (through > after) logEnds.set(commit, after)
      for (let index = after + 1; index <= last; index++) writes.add(() => log.remove(index))
    },
    saveHardState(hardState) {
      const write = (): void => meta.putSync('hard-state', addChecksum('meta', 'hard-state', packMeta(hardState)))
      try {
        if (exitGuard === undefined) write()
        else writeGuarded(exitGuard, write)
      } catch (error) {
        throw explainWriteError(error, folder)
      }
    },
    saveCommitIndex(index) {
      put('meta', 'committed', packMeta(index))
    },
    beginCheckpoint,
    async install(at, pairs) {
      const { index } = at
      // A report of the replaced rows would acknowledge the snapshot before it is on the disk.
      logEnds.clear()
      const started = generation
      const writer = beginCheckpoint(at)
      let slice: StoredPair[] = []
      for (const pair of pairs) {
        slice.push(pair)
        if (slice.length < INSTALL_SLICE_PAIRS) continue
        writer.slice(slice)
        slice = []
      }
      if (slice.length > 0) writer.slice(slice)
      await writer.finish()
      if (started !== generation) return
      // The snapshot replaces the whole log before it.
      const keys = Array.from(log.getKeys({ end: index + 1 }))
      for (const key of keys) writes.add(() => log.remove(key))
      await writes.flushed()
    },
    async clear() {
      for (const name of TABLE_NAMES) writes.add(() => tables[name].clearAsync())
      logEnds.clear()
      generation += 1
      lastCheckpoint += 1
      current = null
      await writes.flushed()
    },
    async close() {
      logEnds.clear()
      generation += 1
      await writes.flushed()
      await root.close()
    },
  }
}
