/**
 * Applies entries to the state machine.
 *
 * Invariants:
 * - Entries are applied in order and without a gap.
 * - A follower applies only what it has persisted, what is committed, and what is in the leader's log.
 */

import { walIndex, type Micros, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { assert } from './assert.ts'
import { compact, entriesBetween, estimateCommitTimes, extendChain, knownCommitted, termAt } from './log.ts'
import type { RaftTurn } from './turn.ts'

/** A follower learns the leader's commit index. */
export function learnCommit(turn: RaftTurn, through: WalIndex, commitTime: Micros): void {
  const { log } = turn.raft
  if (through <= log.committed) return
  log.committed = through
  log.committedAt = commitTime
  log.commitTimes.add({ through, at: commitTime })
  catchUp(turn)
  applyReleased(turn)
  turn.effects.push({ kind: 'commit-known', through, commitTime })
}

/**
 * Ends `isCatchingUp` once the node has persisted the log up to a commit of the current leader's term. Until then, a
 * restarted node or former leader must not serve reads, because it may earlier have applied more than it now knows to
 * be committed.
 */
export function catchUp(turn: RaftTurn): void {
  const { raft } = turn
  const { log } = raft
  if (!raft.isCatchingUp || raft.matchedInTerm !== raft.term || raft.leader === null) return
  if (termAt(log, knownCommitted(log)) === raft.term) raft.catchUpIndex ??= log.committed
  const through = walIndex(Math.min(knownCommitted(log), log.persisted))
  if (raft.catchUpIndex === null || through < raft.catchUpIndex) return
  raft.isCatchingUp = false
  release(turn, through)
}

/** Lets a follower apply the entries up to `through`, because their replication lag has passed. */
export function release(turn: RaftTurn, through: WalIndex): void {
  const { role, log } = turn.raft
  if (role === 'leader' || through <= log.released) return
  log.released = through
  applyReleased(turn)
}

export function applyReleased(turn: RaftTurn): void {
  const { log, config } = turn.raft
  const limit = config.appliesOnCommit ? log.committed : Math.min(log.released, log.committed)
  turn.machine.onApplied(turn, apply(turn, walIndex(Math.min(limit, log.persisted, log.matched))))
}

/** Applies a new leader's whole log. Uncommitted entries will be committed together with the leader's first entry. */
export function applyAll(turn: RaftTurn): void {
  const { log } = turn.raft
  const entries = apply(turn, log.lastIndex)
  log.released = log.applied
  turn.machine.onApplied(turn, entries)
}

/** Applies entries that were committed before this node was started. */
export function applyCommitted(turn: RaftTurn, through: WalIndex): void {
  const { log } = turn.raft
  estimateCommitTimes(log, through, turn.monotonicNow)
  log.committed = through
  log.committedAt = turn.monotonicNow
  log.matched = through
  log.released = through
  applyReleased(turn)
}

/** Returns the entries that were applied. */
function apply(turn: RaftTurn, target: WalIndex): readonly WalEntry[] {
  const { raft, machine } = turn
  const { log } = raft
  const from = log.applied
  if (target <= from) return []
  assert(
    raft.role === 'leader' || target <= Math.min(log.persisted, knownCommitted(log)),
    'a follower applies only what is persisted, committed and matched',
  )
  const { pendingSnapshot } = log
  if (pendingSnapshot !== null) {
    if (target < pendingSnapshot.index) return []
    machine.restore(turn, pendingSnapshot.values)
    log.applied = pendingSnapshot.index
    log.appliedTerm = pendingSnapshot.term
    log.chain = pendingSnapshot.chain
    log.pendingSnapshot = null
  }
  const entries = entriesBetween(log, log.applied, target)
  if (entries === null)
    throw new Error(`${raft.id}: entries after ${log.applied} were compacted before they were applied`)
  assert(entries.length === target - log.applied, 'entries are applied without a gap')
  for (const entry of entries) applyEntry(turn, entry)
  log.applied = target
  log.appliedTerm = entries.at(-1)?.term ?? log.appliedTerm
  // Keep the last entries, because this node needs them for its followers if it becomes the leader.
  compact(log, walIndex(Math.min(target, log.committed, log.lastIndex - raft.trailingLogs)))
  turn.effects.push({ kind: 'applied', from, through: target, chain: log.chain })
  return entries
}

/** Applies one entry. A leader can undo it until it is committed. */
export function applyEntry(turn: RaftTurn, entry: WalEntry): void {
  const { raft, machine } = turn
  const { log } = raft
  const isUndoable = raft.role === 'leader' && entry.index > log.committed
  for (const change of entry.changes) {
    const before = machine.apply(turn, change)
    if (isUndoable) log.undoLog.record(entry.index, log.chain, change.key, before)
  }
  log.chain = extendChain(log.chain, entry)
}
