/**
 * Writes the log of a node to its disk. Entries are batched into one row until the turn of the event loop ends, unless
 * they arrived as a row from another node.
 *
 * Invariant: truncated entries are never reported as flushed, however late a slow disk reports.
 */

import { micros, walIndex, type Micros, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import type { NodeState, Snapshot } from '@fourtwelve/vault-node'
import { createCheckpoints, type Checkpoints } from './checkpoints.ts'
import type { NodeStorage } from './node-storage.ts'
import { createRowCache, type RowCache } from './row-cache.ts'
import { packRow, type Row } from './rows.ts'
import { timerMs } from '../machine/wall-clock.ts'

export interface LogWriter {
  readonly rows: RowCache
  readonly checkpoints: Checkpoints
  append(entries: readonly WalEntry[]): void
  truncate(after: WalIndex): void
  /** Replaces the log by a snapshot. */
  install(snapshot: Snapshot): void
  endTurn(): void
  /** The storage calls this when the log is on disk up to `through`. */
  flushed(through: WalIndex): void
  /** Imitates a slow disk: the node learns this much later that its entries are on disk. Snapshots are not delayed. */
  slow(by: Micros): void
}

export function createLogWriter(
  state: NodeState,
  storage: NodeStorage,
  checkpointEvery: number | null,
  onFlushed: (through: WalIndex) => void,
): LogWriter {
  const rows = createRowCache()
  const checkpoints = createCheckpoints(state, storage, checkpointEvery, writeRow)
  let pending: WalEntry[] = []
  /** The highest index in the log rows that were passed to the storage. They may not have been flushed yet. */
  let highest = state.raft.log.lastIndex
  let delay = micros(0)
  /** The flush notifications that a `slow-disk` fault is delaying. */
  const reports = new Set<{ through: WalIndex }>()

  function writeRow(): void {
    if (pending.length === 0) return
    const row = packRow(pending)
    pending = []
    write(row)
  }

  function write(row: Row): void {
    highest = walIndex(Math.max(highest, row.last))
    rows.keep(row, state.raft.log.firstIndex)
    storage.append(row)
  }

  return {
    rows,
    checkpoints,
    append(entries) {
      // Entries from another node are already encoded as a row. Other entries are collected until `endTurn`.
      const row = rows.rowOf(entries)
      if (row === null) return void pending.push(...entries)
      writeRow()
      write(row)
    },
    truncate(after) {
      checkpoints.abort()
      writeRow()
      for (const report of reports) report.through = walIndex(Math.min(report.through, after))
      rows.truncate(after)
      storage.truncate(after, highest)
      highest = after
    },
    install({ index, term, chain, values }) {
      // Drop the unwritten entries and the delayed reports, because the snapshot replaces their log.
      pending = []
      reports.clear()
      checkpoints.installing()
      rows.truncate(walIndex(0))
      storage.truncate(index, highest)
      void storage.install({ index, term, chain }, values).then(() => {
        checkpoints.installed(index, values.length)
        onFlushed(index)
      })
    },
    endTurn() {
      writeRow()
      checkpoints.appended()
    },
    flushed(through) {
      if (delay === 0 && reports.size === 0) return onFlushed(through)
      const report = { through }
      reports.add(report)
      setTimeout(() => {
        if (reports.delete(report)) onFlushed(report.through)
      }, timerMs(delay))
    },
    slow(by) {
      delay = by
    },
  }
}
