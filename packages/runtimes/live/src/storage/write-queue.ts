/**
 * Passes writes to lmdb one commit at a time. lmdb itself continues with the next commit after one has failed, which
 * would leave a gap in the log if a small row fits on the disk after a large one did not.
 *
 * Invariant: after a failed commit, nothing more is written.
 */

import { setImmediate } from 'node:timers'
import type { RootDatabase } from 'lmdb'

type Write = () => unknown

export interface WriteQueue {
  add(write: Write): void
  /**
   * Resolves when all writes that were added so far are flushed, and rejects if a commit has failed. The writes of one
   * commit share the same promise.
   */
  flushed(): Promise<unknown>
}

/**
 * An LMDB commit waits for one turn of the event loop to collect more writes. Under load, that wait halves the writes
 * to the disk.
 */
const waitForEndOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** The queue needs no limit of its own, because its writes are those that Raft's log and the state hold in memory. */
export function createWriteQueue(root: RootDatabase): WriteQueue {
  const waiting: Write[] = []
  let lastCommit: Promise<unknown> = Promise.resolve()
  /** lmdb puts all writes into the same commit until the turn of the event loop ends. */
  let isCommitOpen = false

  const commit = (): Promise<unknown> => {
    isCommitOpen = true
    setImmediate(() => (isCommitOpen = false))
    for (const write of waiting.splice(0)) write()
    return root.flushed
  }

  return {
    add(write) {
      if (isCommitOpen) return void write()
      if (waiting.length === 0) lastCommit = lastCommit.then(waitForEndOfTurn).then(commit)
      waiting.push(write)
    },
    flushed: () => lastCommit,
  }
}
