/**
 * Writes checkpoints in the background, one slice of the state in each iteration of the event loop, and then removes
 * the log entries that the checkpoint covers.
 *
 * A slice may have values that are newer than the checkpoint's index. That is harmless, because the log after that
 * index is replayed over them. However, the newer entries must be committed, and the commit index saved, before the
 * checkpoint is used. Otherwise, a restarted node could return values that were rolled back.
 */

import type { WalIndex } from '@fourtwelve/protocol'
import { appliedPosition, knownCommitted, listStateParts, type NodeState } from '@fourtwelve/vault-node'
import type { NodeStorage } from './node-storage.ts'
import type { Slice } from './rows.ts'

/**
 * By default, a checkpoint is written when the disk has at least this many obsolete entries and pairs, and at least as
 * many as current ones. The cost per entry therefore does not grow with the state, and a state that only grows is never
 * copied.
 */
const OBSOLETE_MIN = 50_000
/** The number of keys that are read for one slice of a checkpoint. */
const SLICE_KEYS = 512
/** While the commit index changes, a timer saves it at this interval. */
const SAVE_COMMIT_EVERY_MS = 1000

export interface Checkpoints {
  appended(): void
  committed(): void
  /** Aborts the checkpoint in progress, because it may contain entries that were rolled back. */
  abort(): void
  /** Stops a running checkpoint, because a snapshot is replacing the state. `installed` follows. */
  installing(): void
  installed(index: WalIndex, pairs: number): void
  stop(): void
}

/**
 * @param every entries between checkpoints; null for the default.
 * @param writePending passes the entries that are still in memory to the storage.
 */
export function createCheckpoints(
  state: NodeState,
  storage: NodeStorage,
  every: number | null,
  writePending: () => void,
): Checkpoints {
  /** The index and size of the latest complete checkpoint. */
  let base = storage.lastCheckpoint() ?? { index: state.raft.log.applied, pairs: state.store.size }
  const isDue = (): boolean => {
    const entries = state.raft.log.applied - base.index
    const { size } = state.store
    return every === null ? base.pairs + entries - size >= Math.max(OBSOLETE_MIN, size) : entries >= every
  }
  let isWriting = false
  let isSaving = false
  let isStopped = false
  /** The number of snapshots that are being written to the disk. */
  let installs = 0
  /**
   * Finishes the written checkpoint if everything in it is committed. It is null while no checkpoint waits for a
   * commit.
   */
  let finishIfCommitted: (() => void) | null = null
  /**
   * A counter that increases when a checkpoint begins or is aborted. A checkpoint continues only while its number
   * equals this.
   */
  let last = 0

  const begin = (): void => {
    isWriting = true
    const number = ++last
    const position = appliedPosition(state.raft.log)
    const writer = storage.beginCheckpoint(position)
    const { size } = state.store
    const parts = listStateParts(state.store)
    const slice = (): void => {
      if (isStopped || number !== last) return
      const part: Slice[number][] = []
      for (let keys = 0; keys < SLICE_KEYS; keys++) {
        const next = parts.next()
        if (next.done === true) {
          writer.slice(part)
          writePending()
          const newest = state.raft.log.applied
          finishIfCommitted = () => {
            if (knownCommitted(state.raft.log) < newest) return
            finishIfCommitted = null
            storage.saveCommitIndex(knownCommitted(state.raft.log))
            void writer.finish().then(() => {
              if (number !== last) return
              isWriting = false
              base = { index: position.index, pairs: size }
            })
          }
          return finishIfCommitted()
        }
        if (next.value !== null) part.push(next.value)
      }
      if (part.length > 0) writer.slice(part)
      setImmediate(slice)
    }
    slice()
  }

  const abort = (): void => {
    last += 1
    isWriting = false
    finishIfCommitted = null
  }

  return {
    appended() {
      // Start no checkpoint while a snapshot is being installed, because the state in memory is then older than the
      // disk.
      if (!isWriting && installs === 0 && state.raft.log.pendingSnapshot === null && isDue()) begin()
    },
    committed() {
      finishIfCommitted?.()
      if (isSaving) return
      isSaving = true
      setTimeout(() => {
        isSaving = false
        if (!isStopped) storage.saveCommitIndex(knownCommitted(state.raft.log))
      }, SAVE_COMMIT_EVERY_MS).unref()
    },
    abort,
    installing() {
      installs += 1
      abort()
    },
    installed(index, pairs) {
      installs -= 1
      base = { index, pairs }
    },
    stop() {
      isStopped = true
    },
  }
}
