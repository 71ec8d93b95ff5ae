/**
 * A follower receives entries and snapshots from its leader.
 *
 * Invariant: it acknowledges only what it has persisted, and what is in the leader's log.
 */

import { walIndex, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { applyReleased, catchUp } from './apply.ts'
import { assert } from './assert.ts'
import { append, installSnapshot, termAt, truncate, type Log, type Snapshot } from './log.ts'
import type { RaftState } from './state.ts'
import type { RaftTurn } from './turn.ts'

/**
 * Appends the leader's entries after `prevIndex`, up to which both logs match. Skips entries that this node already
 * has, and replaces conflicting entries of a former leader.
 */
export function receiveEntries(turn: RaftTurn, prevIndex: WalIndex, entries: readonly WalEntry[]): void {
  const { raft, effects } = turn
  const { log } = raft
  const conflict = entries.find((entry) => isConflicting(log, entry))
  if (conflict !== undefined) {
    truncate(log, walIndex(conflict.index - 1))
    effects.push({ kind: 'truncate', after: log.lastIndex })
  }
  const missing = entries.filter((entry) => entry.index > log.lastIndex)
  for (const entry of missing) append(log, entry)
  if (missing.length > 0) effects.push({ kind: 'append', origin: 'received', entries: missing })
  const last = entries.at(-1)?.index ?? prevIndex
  matchThrough(raft, last)
  // If all entries are persisted already, no flush will acknowledge them, and the leader would wait until its next
  // write.
  if (entries.length > 0 && last <= log.persisted) return acknowledge(turn)
  catchUp(turn)
  applyReleased(turn)
}

/**
 * Returns whether the log has another leader's entry at this index. Compacted entries are committed, so they never
 * conflict.
 */
function isConflicting(log: Log, { index, term }: WalEntry): boolean {
  return index >= log.firstIndex && index <= log.lastIndex && termAt(log, index) !== term
}

/**
 * Replaces the log with the leader's snapshot, unless the log already covers it. Reads see the old state until the
 * snapshot is applied.
 */
export function receiveSnapshot(turn: RaftTurn, snapshot: Snapshot): void {
  const { raft, effects } = turn
  const { log } = raft
  const { index, term } = snapshot
  if (index <= Math.min(log.lastIndex, log.matched) || termAt(log, index) === term) {
    // The follower may have acknowledged entries after the snapshot, so it keeps its log (thesis, chapter 5).
    matchThrough(raft, index)
    return acknowledge(turn)
  }
  installSnapshot(log, snapshot)
  raft.matchedInTerm = raft.term
  effects.push({ kind: 'install', snapshot })
}

function matchThrough(raft: RaftState, index: WalIndex): void {
  assert(index <= raft.log.lastIndex, 'a follower acknowledges only entries that it has')
  raft.log.matched = walIndex(Math.max(raft.log.matched, index))
  raft.matchedInTerm = raft.term
}

/** Acknowledges the entries that are persisted and match the leader's log. */
export function acknowledge(turn: RaftTurn): void {
  const { log, leader, term } = turn.raft
  const matchIndex = walIndex(Math.min(log.persisted, log.matched))
  if (leader !== null)
    turn.effects.push({ kind: 'send', to: leader, message: { kind: 'append-response', term, matchIndex } })
  catchUp(turn)
  applyReleased(turn)
}
