/**
 * The disk of a node in LMDB: the log in rows, and checkpoints that alternate between two databases.
 *
 * Invariants:
 * - All writes are in one environment, in order, so a crash leaves a prefix of them.
 * - The record that names a checkpoint follows its slices, and the log is cut after that record.
 * - Only the checkpoint that started last is written. An earlier one has no effect.
 */

import { chmodSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { walIndex, NO_INDEX, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import type { HardState } from '@fourtwelve/vault-node'
import { open, type Database } from 'lmdb'
import type { CheckpointWriter, LoadedState, NodeStorage, LogPosition, StorageMode } from './node-storage.ts'
import { packMeta, packPairs, unpackMeta, unpackPairs, unpackRow, type StoredPair } from './rows.ts'

type Slot = 'state-a' | 'state-b'

/** Names the current checkpoint. */
interface CheckpointRecord extends LogPosition {
  readonly place: Slot
  readonly slices: number
  readonly pairs: number
}

/** Pairs in one row of an installed snapshot. */
const INSTALL_SLICE_PAIRS = 1024

export function openLmdbStorage(
  folder: string,
  mode: Exclude<StorageMode, 'memory'>,
  flushed: (through: WalIndex) => void,
): NodeStorage {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const path = join(folder, 'data.mdb')
  const root = open({
    path,
    noSubdir: true,
    encoding: 'binary',
    maxDbs: 8,
    ...(mode === 'nosync' ? { noSync: true } : { overlappingSync: false }),
  })
  for (const file of [path, `${path}-lock`]) chmodSync(file, 0o600)
  const log: Database<Uint8Array, number> = root.openDB({ name: 'log', encoding: 'binary', keyEncoding: 'uint32' })
  const slots: Readonly<Record<Slot, Database<Uint8Array, number>>> = {
    'state-a': root.openDB({ name: 'state-a', encoding: 'binary', keyEncoding: 'uint32' }),
    'state-b': root.openDB({ name: 'state-b', encoding: 'binary', keyEncoding: 'uint32' }),
  }
  const meta: Database<Uint8Array, string> = root.openDB({ name: 'meta', encoding: 'binary' })
  let lastAppended = 0
  let isFlushing = false
  /** The lowest index that the log was truncated to since the current flush started. */
  let truncatedTo = Number.POSITIVE_INFINITY
  /** Increases when the storage is cleared or closed, which stops pending operations. */
  let generation = 0
  /** The number of the last checkpoint that was started. */
  let lastCheckpoint = 0

  const readMeta = <T>(key: string): T | null => {
    const bytes = meta.get(key)
    return bytes === undefined ? null : (unpackMeta(bytes) as T)
  }

  // A copy, because LMDB returns a record only after its commit.
  let current = readMeta<CheckpointRecord>('checkpoint')

  /** Group commit: one flush at a time. The next one covers everything that was appended meanwhile. */
  const flush = async (): Promise<void> => {
    isFlushing = true
    const through = lastAppended
    truncatedTo = Number.POSITIVE_INFINITY
    const started = generation
    await (mode === 'nosync' ? root.committed : root.flushed)
    if (started !== generation) return
    isFlushing = false
    const durable = Math.min(through, truncatedTo)
    flushed(walIndex(durable))
    if (lastAppended > durable) void flush()
  }

  const beginCheckpoint = ({ index, term, chain }: LogPosition): CheckpointWriter => {
    const number = ++lastCheckpoint
    const started = generation
    const before = current
    const slot: Slot = before?.place === 'state-a' ? 'state-b' : 'state-a'
    let slices = 0
    let written = 0
    void slots[slot].clearAsync()
    return {
      slice(pairs) {
        if (number !== lastCheckpoint) return
        void slots[slot].put(slices, packPairs(pairs))
        slices += 1
        written += pairs.length
      },
      async finish() {
        if (number !== lastCheckpoint) return
        const record: CheckpointRecord = { place: slot, slices, pairs: written, index, term, chain }
        void meta.put('checkpoint', packMeta(record))
        current = record
        await root.flushed
        if (started !== generation) return
        // A newer checkpoint is being written there.
        if (number === lastCheckpoint && before !== null) void slots[before.place].clearAsync()
        // The row with `index` may have later entries, so it is kept.
        const keys = [...log.getKeys({ end: index + 1 })]
        for (const key of keys.slice(0, -1)) void log.remove(key)
      },
    }
  }

  return {
    load: () => loadState(log, slots, readMeta),
    lastCheckpoint: () => current,
    append(row) {
      lastAppended = row.last
      void log.put(row.first, row.bytes)
      if (!isFlushing) void flush()
    },
    truncate(after, last) {
      lastAppended = Math.min(lastAppended, after)
      truncatedTo = Math.min(truncatedTo, after)
      for (let index = after + 1; index <= last; index++) void log.remove(index)
    },
    saveHardState(hardState) {
      meta.putSync('hard-state', packMeta(hardState))
    },
    saveCommitIndex(index) {
      void meta.put('committed', packMeta(index))
    },
    beginCheckpoint,
    async install(at, pairs) {
      const { index } = at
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
      for (const key of keys) void log.remove(key)
      await root.flushed
    },
    async clear() {
      for (const db of [log, meta, ...Object.values(slots)]) void db.clearAsync()
      lastAppended = 0
      generation += 1
      lastCheckpoint += 1
      current = null
      isFlushing = false
      await root.flushed
    },
    async close() {
      generation += 1
      await root.flushed
      await root.close()
    },
  }
}

function loadState(
  log: Database<Uint8Array, number>,
  slots: Readonly<Record<Slot, Database<Uint8Array, number>>>,
  readMeta: <T>(key: string) => T | null,
): LoadedState | null {
  const checkpoint = readMeta<CheckpointRecord>('checkpoint')
  if (checkpoint === null) return null
  const { index, term, chain } = checkpoint
  return {
    index,
    term,
    chain,
    entries: readEntries(log, index),
    hardState: readMeta<HardState>('hard-state'),
    committed: readMeta<WalIndex>('committed') ?? NO_INDEX,
    pairs: readSlices(slots[checkpoint.place], checkpoint.slices),
  }
}

/** The log after `after`. A row that starts inside an earlier one replaces the rest of that one. */
function* readEntries(log: Database<Uint8Array, number>, after: WalIndex): Generator<WalEntry> {
  let row: readonly WalEntry[] = []
  for (const { key: first, value } of log.getRange({})) {
    for (const entry of row) if (entry.index > after && entry.index < first) yield entry
    row = unpackRow(value)
  }
  for (const entry of row) if (entry.index > after) yield entry
}

function* readSlices(database: Database<Uint8Array, number>, slices: number): Generator<StoredPair> {
  for (let slice = 0; slice < slices; slice++) {
    const bytes = database.get(slice)
    if (bytes === undefined)
      throw new Error(`slice ${slice} of ${slices} of the checkpoint is missing: the data directory is damaged`)
    yield* unpackPairs(bytes)
  }
}
