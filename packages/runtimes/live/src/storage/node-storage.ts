/**
 * The interface of a node's disk: its log, a checkpoint of its state, its hard state and its commit index. Invariant:
 * after any crash, `load` returns a complete checkpoint and the whole log after it, as far as it was flushed.
 */

import type { WalEntry, WalIndex } from '@fourtwelve/protocol'
import type { HardState, LogPosition, PersistedLog, StateLoader } from '@fourtwelve/vault-node'
import type { Row, Slice, StoredPair } from './rows.ts'

/** `durable` survives a power loss, `nosync` a crash of the process, `memory` nothing. */
export type StorageMode = 'durable' | 'nosync' | 'memory'

export interface NodeStorage {
  /** Returns null if the disk is new. */
  load(): LoadedState | null
  /** Returns the index and size of the latest complete checkpoint, or null if there is none. */
  lastCheckpoint(): { readonly index: WalIndex; readonly pairs: number } | null
  /** Appends a row. The storage reports when it is flushed. */
  append(row: Row): void
  /**
   * Removes the rows whose first index is above `after` and at most `last`. A row that spans `after` is kept, and the
   * next appended row overrides its end.
   */
  truncate(after: WalIndex, last: WalIndex): void
  /** Saves the term and the vote synchronously. In the mode `durable`, they are flushed before this returns. */
  saveHardState(hardState: HardState): void
  /** Saves the commit index without waiting for a flush, so the index may be lower after a restart. */
  saveCommitIndex(index: WalIndex): void
  /** Starts a checkpoint, whose pairs follow in slices. */
  beginCheckpoint(at: LogPosition): CheckpointWriter
  /** Replaces the log and the checkpoint by a snapshot. Resolves when it is flushed. */
  install(at: LogPosition, pairs: Iterable<StoredPair>): Promise<void>
  clear(): Promise<void>
  close(): Promise<void>
}

export interface CheckpointWriter {
  slice(parts: Slice): void
  /** Makes this checkpoint the current one, and cuts the log before it. */
  finish(): Promise<void>
}

export interface LoadedState extends LogPosition {
  readonly pairs: Iterable<StoredPair>
  /** The log after the checkpoint. Like `pairs`, it is read from the disk while the caller iterates. */
  readonly entries: Iterable<WalEntry>
  readonly committed: WalIndex
  /** The saved term and vote, or null if the node has never saved any. */
  readonly hardState: HardState | null
  /** Loads the checkpoint and the log up to the committed index `through`, faster than from `pairs` and `entries`. */
  loadInto(loader: StateLoader, through: number): PersistedLog
}

/**
 * Creates a storage that keeps nothing, for tests and benchmarks. It reports each append as flushed with
 * `setImmediate`.
 */
export function createMemoryStorage(flushed: (through: WalIndex) => void): NodeStorage {
  /** Increases with `clear`, which stops pending flushes. */
  let generation = 0
  return {
    load: () => null,
    lastCheckpoint: () => null,
    append(row) {
      const started = generation
      setImmediate(() => {
        if (started === generation) flushed(row.last)
      })
    },
    truncate: () => undefined,
    saveHardState: () => undefined,
    saveCommitIndex: () => undefined,
    beginCheckpoint: () => ({ slice: () => undefined, finish: () => Promise.resolve() }),
    install: () => Promise.resolve(),
    clear() {
      generation += 1
      return Promise.resolve()
    },
    close: () => Promise.resolve(),
  }
}
