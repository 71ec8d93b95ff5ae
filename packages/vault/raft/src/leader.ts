/**
 * How a node becomes the leader, holds its lease, and steps down.
 *
 * Invariants:
 * - A new leader applies its whole log, and first appends an entry of its own term: only that commits the entries
 *   before it.
 * - Its lease ends before a quorum would vote for another node.
 * - A former leader has undone all uncommitted entries. It keeps them in its log: the next leader may have them too.
 */

import { micros, NO_INDEX, walIndex, type Micros, type NodeId } from '@fourtwelve/protocol'
import { applyAll } from './apply.ts'
import { assert } from './assert.ts'
import { resetElectionTimer, setElectionDeadline } from './election-timer.ts'
import { termAt } from './log.ts'
import { nthHighest, quorum, type RaftConfig } from './state.ts'
import { emitAppend, type RaftTurn } from './turn.ts'

export function becomeLeader(turn: RaftTurn): void {
  const { raft, machine, effects } = turn
  const { log, term, campaignStartedAt } = raft
  assert(raft.votes.size >= quorum(raft), 'a quorum elects a leader')
  raft.role = 'leader'
  raft.leader = raft.id
  raft.isCatchingUp = false
  log.matched = log.lastIndex
  applyAll(turn)
  effects.push({ kind: 'lead', term, index: log.lastIndex })
  for (const peer of raft.peers.values()) {
    peer.isProbed = false
    peer.pendingSnapshot = null
    peer.sentIndex = NO_INDEX
    peer.matchIndex = NO_INDEX
    // The votes count as contact, and all of them were cast after the campaign started.
    peer.lastContactAt = campaignStartedAt
    if (peer.isConnected) effects.push({ kind: 'send', to: peer.id, message: { kind: 'probe', term } })
  }
  raft.leaseEnd = micros(campaignStartedAt + leaseDuration(raft.config))
  sendHeartbeats(turn)
  raft.firstIndexOfTerm = walIndex(log.lastIndex + 1)
  machine.onBecameLeader(turn)
  raft.isClusterStart = false
  if (log.lastIndex < raft.firstIndexOfTerm)
    throw new Error(`${raft.id} leads, and its state machine proposed no first entry`)
  emitAppend(turn, effects.length)
}

const HEARTBEATS_PER_TIMEOUT = 10

/**
 * The lease counts from when a heartbeat was sent. The receiver refuses other candidates for twice as long, from its
 * arrival.
 */
export const leaseDuration = ({ electionTimeout }: RaftConfig): number => electionTimeout / 2

export const heartbeatInterval = ({ electionTimeout }: Pick<RaftConfig, 'electionTimeout'>): number =>
  Math.max(1, Math.floor(electionTimeout / HEARTBEATS_PER_TIMEOUT))

export function sendHeartbeats({ raft, monotonicNow, effects }: RaftTurn): void {
  raft.nextHeartbeatAt = micros(monotonicNow + heartbeatInterval(raft.config))
  const sentAt = micros(monotonicNow - raft.postponedBy)
  for (const { id, isConnected, lastContactAt } of raft.peers.values()) {
    if (!isConnected) continue
    const silentFor = micros(monotonicNow - lastContactAt)
    effects.push({ kind: 'send', to: id, message: { kind: 'heartbeat', term: raft.term, sentAt, silentFor } })
  }
}

export function receiveHeartbeatResponse({ raft }: RaftTurn, from: NodeId, carriedTime: Micros): void {
  const sentAt = micros(carriedTime + raft.postponedBy)
  const peer = raft.peers.get(from)
  if (peer === undefined || sentAt <= peer.lastContactAt) return
  peer.lastContactAt = sentAt
  const contacts: Micros[] = []
  for (const { lastContactAt } of raft.peers.values()) contacts.push(lastContactAt)
  // The leader itself is one of the quorum.
  const quorumAt = nthHighest(quorum(raft) - 1, contacts) ?? sentAt
  raft.leaseEnd = micros(Math.max(raft.leaseEnd, quorumAt + leaseDuration(raft.config)))
}

/** Steps down if no quorum has answered within the lease. Call this first when handling any event. */
export function checkQuorum(turn: RaftTurn): void {
  const { role, voters, leaseEnd } = turn.raft
  if (role === 'leader' && voters.length > 1 && turn.monotonicNow > leaseEnd) stepDown(turn)
}

export function stepDown(turn: RaftTurn): void {
  const { raft, machine, effects } = turn
  const { log } = raft
  emitAppend(turn, 0)
  raft.role = 'follower'
  raft.leader = null
  machine.onSteppedDown(turn)
  rollBack(turn)
  for (const peer of raft.peers.values()) peer.pendingSnapshot = null
  raft.isCatchingUp = true
  raft.catchUpIndex = null
  resetElectionTimer(turn)
  effects.push({ kind: 'resign', term: raft.term, index: log.applied, chain: log.chain })
}

/**
 * Steps down in favor of the connected follower with the longest log that can campaign. This node then starts no
 * election of its own for `pause`.
 */
export function transferLeadership(turn: RaftTurn, pause: Micros): void {
  const { raft, monotonicNow } = turn
  if (raft.role !== 'leader' || raft.voters.length === 1) return
  const successors = [...raft.peers.values()]
    .filter(({ isConnected, isProbed }) => isConnected && isProbed)
    .toSorted((a, b) => b.matchIndex - a.matchIndex)
    .map(({ id }) => id)
  stepDown(turn)
  askToCampaign(turn, successors)
  raft.noCampaignUntil = micros(monotonicNow + pause)
  setElectionDeadline(raft, raft.electionDeadline)
}

/** Asks the first connected successor to take over from this node, which has stepped down in the current term. */
export function askToCampaign({ raft, effects }: RaftTurn, successors: readonly NodeId[]): void {
  const [to, ...fallbacks] = successors.filter((id) => raft.peers.get(id)?.isConnected === true)
  if (to !== undefined) effects.push({ kind: 'send', to, message: { kind: 'timeout-now', term: raft.term, fallbacks } })
}

function rollBack(turn: RaftTurn): void {
  const { machine } = turn
  const { log } = turn.raft
  const rollback = log.undoLog.rollback()
  log.undoLog.clear()
  if (rollback !== null) {
    assert(rollback.index >= log.committed, 'a committed entry is never undone')
    for (const change of rollback.changes) machine.apply(turn, change)
    log.applied = rollback.index
    log.appliedTerm = termAt(log, rollback.index) ?? log.prevTerm
    log.chain = rollback.chain
  }
  log.released = log.applied
  log.matched = log.applied
  machine.onApplied(turn, [])
}
