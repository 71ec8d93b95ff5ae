/** The committed part of a node's state, as a copy: for lagging followers, for backups, and for simulated disks. */

import { walIndex, type StoredValue, type WalIndex } from '@fourtwelve/protocol'
import { appliedPosition, entriesBetween, knownCommitted, termAt, type Snapshot } from './log.ts'
import type { PersistedState } from './restart.ts'
import type { RaftState } from './state.ts'

/** Everything that the state machine holds. */
type Applied = Iterable<readonly [string, StoredValue]>

export function committedState({ log }: RaftState, applied: Applied): Snapshot {
  const rollback = log.undoLog.rollback()
  if (rollback === null) return { ...appliedPosition(log), values: [...applied] }
  const values = new Map(applied)
  for (const { key, value } of rollback.changes) {
    if (value === null) values.delete(key)
    else values.set(key, value)
  }
  const { index, chain } = rollback
  return { index, term: termAt(log, index) ?? log.prevTerm, chain, values: [...values] }
}

/** Returns what the disk would hold with the log persisted up to `through`, for runtimes that have no real disk. */
export function persistedState(raft: RaftState, applied: Applied, through: WalIndex): PersistedState {
  const { log, term, votedFor } = raft
  const { pendingSnapshot } = log
  const hardState = { term, votedFor }
  const committed = knownCommitted(log)
  if (pendingSnapshot !== null && pendingSnapshot.index <= through) {
    const entries = entriesBetween(log, pendingSnapshot.index, through) ?? []
    return { ...pendingSnapshot, entries, committed: walIndex(Math.max(pendingSnapshot.index, committed)), hardState }
  }
  const state = committedState(raft, applied)
  // A snapshot that is still being persisted replaces the log when it is complete.
  const entries = pendingSnapshot === null ? entriesBetween(log, state.index, through) : null
  return { ...state, entries: entries ?? [], committed, hardState }
}
