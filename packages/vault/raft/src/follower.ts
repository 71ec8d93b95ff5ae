/**
 * Terms, and which leader a node follows.
 *
 * Invariant: a term never goes back. A leader's message from an old term is ignored, and its sender learns the current
 * term.
 */

import { walIndex, type NodeId, type Term } from '@fourtwelve/protocol'
import { acknowledge } from './append-entries.ts'
import { assert } from './assert.ts'
import { heardFromLeader, resetElectionTimer } from './election-timer.ts'
import { stepDown } from './leader.ts'
import { knownCommitted, termAt } from './log.ts'
import type { RaftMessage, TermRun } from './messages.ts'
import { persistHardState, type RaftTurn } from './turn.ts'

/** Enters a new term as a follower without a leader, with a vote for `votedFor` or none yet. */
export function enterTerm(turn: RaftTurn, term: Term, votedFor: NodeId | null): void {
  const { raft } = turn
  assert(term > raft.term, 'terms only rise')
  if (raft.role === 'leader') stepDown(turn)
  loseLeader(turn)
  raft.role = 'follower'
  raft.term = term
  raft.votedFor = votedFor
  persistHardState(turn)
}

export function loseLeader(turn: RaftTurn): void {
  const { raft, machine } = turn
  if (raft.leader !== null) machine.onLeaderLost(turn)
  raft.leader = null
}

/** Returns whether a leader's message is from the current term or a newer one. If so, this node follows the sender. */
export function acceptFromLeader(turn: RaftTurn, from: NodeId, term: Term): boolean {
  const { raft, monotonicNow, effects } = turn
  if (term < raft.term) {
    effects.push({ kind: 'send', to: from, message: { kind: 'stale-term', term: raft.term } })
    return false
  }
  if (term > raft.term) enterTerm(turn, term, null)
  else if (raft.role === 'leader')
    throw new Error(`${raft.id} and ${from} both lead in term ${term}: a node voted twice, or has lost its hard state`)
  if (raft.leader !== from) follow(turn, from)
  heardFromLeader(raft, monotonicNow)
  return true
}

/**
 * Returns whether this node is the leader of `term`. If that term is newer than its own, the node enters it as a
 * follower.
 */
export function acceptFromFollower(turn: RaftTurn, term: Term): boolean {
  const { raft } = turn
  if (term > raft.term) enterTerm(turn, term, null)
  return term === raft.term && raft.role === 'leader'
}

function follow(turn: RaftTurn, leader: NodeId): void {
  const { raft, machine, effects } = turn
  const { log } = raft
  assert(log.undoLog.rollback() === null, 'a former leader has undone its uncommitted entries')
  raft.leader = leader
  raft.isClusterStart = false
  raft.role = 'follower'
  resetElectionTimer(turn)
  // Uncommitted entries may be a former leader's.
  if (raft.matchedInTerm !== raft.term) log.matched = knownCommitted(log)
  machine.onLeaderFound(turn)
  effects.push({ kind: 'follow', leader })
  // The leader's probe may have been sent before this end was connected.
  if (raft.peers.get(leader)?.isConnected !== true) return
  effects.push({ kind: 'send', to: leader, message: probeResponse(turn) })
  // This node may have persisted entries while it had no leader. A leader that has compacted them cannot match them by
  // term.
  if (Math.min(log.persisted, log.matched) > log.committed) acknowledge(turn)
}

/** Describes this node's log, so that the leader finds where both logs match. */
export function probeResponse({ raft: { log, term } }: RaftTurn): RaftMessage {
  const commit = walIndex(Math.min(knownCommitted(log), log.persisted))
  const terms: TermRun[] = []
  for (let index = commit + 1; index <= log.persisted; index++) {
    const from = walIndex(index)
    const own = termAt(log, from)
    if (own !== null && terms.at(-1)?.term !== own) terms.push({ term: own, from })
  }
  return { kind: 'probe-response', term, lastIndex: log.persisted, commit, terms }
}
