/**
 * Leader election: Raft with pre-vote (thesis, chapter 3.4 and 9.6).
 *
 * Invariants:
 * - A node never votes for a candidate whose log is behind its own.
 * - A node that hears from a leader votes for no other node, except in a leadership transfer.
 * - A pre-vote raises no voter's term, so a partitioned node does not disrupt the cluster when it returns.
 */

import { micros, term as asTerm, type NodeId, type Term, type WalIndex } from '@fourtwelve/protocol'
import { randomDelay, randomTimeout, resetElectionTimer, setElectionDeadline } from './election-timer.ts'
import { enterTerm, loseLeader } from './follower.ts'
import { becomeLeader, leaseDuration } from './leader.ts'
import { lastTerm } from './log.ts'
import type { MessageOf } from './messages.ts'
import { electsQuickly, quorum, type RaftState } from './state.ts'
import { persistHardState, type RaftTurn } from './turn.ts'

/**
 * The delay before a lost quick election is repeated, in fractions of the election timeout. It can be short, because a
 * pre-vote disrupts nothing.
 */
const RETRY_AFTER = 0.1
const RETRY_SPREAD = 0.5
/**
 * With quick elections, a follower without a leader campaigns within this fraction of the election timeout after it has
 * connected to a quorum.
 */
const COLD_START_SPREAD = 0.02

/** With quick elections, campaigns early if this node can reach a quorum and there is no leader to wait for. */
export function hastenElection({ raft, monotonicNow }: RaftTurn): void {
  if (!electsQuickly(raft) || raft.role !== 'follower' || raft.leader !== null || !canReachQuorum(raft)) return
  const soon = monotonicNow + randomDelay(raft, 0, raft.config.electionTimeout * COLD_START_SPREAD)
  setElectionDeadline(raft, Math.min(raft.electionDeadline, soon))
}

export function campaignIfTimedOut(turn: RaftTurn): void {
  const { raft, monotonicNow } = turn
  if (raft.role === 'leader' || monotonicNow < raft.electionDeadline) return
  const { electionTimeout } = raft.config
  const isQuick = electsQuickly(raft)
  const retryIn = isQuick
    ? randomDelay(raft, electionTimeout * RETRY_AFTER, electionTimeout * RETRY_SPREAD)
    : randomTimeout(raft)
  raft.electionDeadline = micros(monotonicNow + retryIn)
  if (!isQuick && monotonicNow - raft.lastContactAt < electionTimeout) return
  loseLeader(turn)
  campaignAtOnce(turn)
}

/** Starts an election without waiting for a timeout, unless the node has a leader or cannot win. */
export function campaignAtOnce(turn: RaftTurn): void {
  const { raft } = turn
  if (raft.leader !== null || !turn.machine.canCampaign(turn) || !canReachQuorum(raft)) return
  if (raft.voters.length === 1) return campaign(turn, false)
  becomeCandidate(raft, 'pre-candidate')
  requestVotes(turn, asTerm(raft.term + 1), false)
}

/** Campaigns in the next term. `transfer` means that the leader asked this node to take over. */
export function campaign(turn: RaftTurn, transfer: boolean): void {
  const { raft } = turn
  enterTerm(turn, asTerm(raft.term + 1), raft.id)
  becomeCandidate(raft, 'candidate')
  raft.campaignStartedAt = turn.monotonicNow
  if (!electsQuickly(raft)) {
    raft.noCampaignUntil = turn.monotonicNow
    setElectionDeadline(raft, turn.monotonicNow + randomTimeout(raft))
  }
  if (raft.votes.size >= quorum(raft)) return becomeLeader(turn)
  requestVotes(turn, raft.term, transfer)
}

function becomeCandidate(raft: RaftState, role: 'pre-candidate' | 'candidate'): void {
  raft.role = role
  raft.votes.clear()
  raft.votes.add(raft.id)
}

function requestVotes({ raft, effects }: RaftTurn, term: Term, transfer: boolean): void {
  const { log, role, peers } = raft
  const message = {
    kind: 'vote-request',
    term,
    lastLogTerm: lastTerm(log),
    lastLogIndex: log.lastIndex,
    preVote: role === 'pre-candidate',
    transfer,
  } as const
  for (const { id, isConnected } of peers.values()) if (isConnected) effects.push({ kind: 'send', to: id, message })
}

export function receiveVoteRequest(turn: RaftTurn, from: NodeId, request: MessageOf<'vote-request'>): void {
  const { raft, monotonicNow } = turn
  const { term, preVote, transfer } = request
  const respond = (granted: boolean, inTerm: Term): void =>
    void turn.effects.push({
      kind: 'send',
      to: from,
      message: { kind: 'vote-response', term: inTerm, granted, preVote },
    })
  const isUpToDate = isLogUpToDate(raft, request.lastLogTerm, request.lastLogIndex)
  if (preVote) {
    const granted = term > raft.term && isUpToDate && !holdsToLeader(turn, from)
    return respond(granted, granted ? term : raft.term)
  }
  if (term > raft.term) {
    if (!transfer && holdsToLeader(turn, from)) return
    enterTerm(turn, term, null)
  }
  const granted = term === raft.term && isUpToDate && (raft.votedFor === null || raft.votedFor === from)
  if (granted) {
    if (raft.votedFor === null) {
      raft.votedFor = from
      persistHardState(turn)
    }
    resetElectionTimer(turn)
    // The winner's lease begins with this vote.
    raft.noVoteUntil = micros(monotonicNow + leaseDuration(raft.config))
  }
  respond(granted, raft.term)
}

export function receiveVoteResponse(
  turn: RaftTurn,
  from: NodeId,
  { term, granted, preVote }: MessageOf<'vote-response'>,
): void {
  const { raft } = turn
  if (!granted) return term > raft.term ? enterTerm(turn, term, null) : undefined
  const isCurrent = preVote
    ? raft.role === 'pre-candidate' && term === raft.term + 1
    : raft.role === 'candidate' && term === raft.term
  if (!isCurrent || !turn.machine.canCampaign(turn)) return
  raft.votes.add(from)
  if (raft.votes.size < quorum(raft)) return
  if (preVote) campaign(turn, false)
  else becomeLeader(turn)
}

/** Whether a log with this last entry is at least as up to date as this node's log (thesis, 3.6.1). */
function isLogUpToDate({ log }: RaftState, lastLogTerm: Term, lastLogIndex: WalIndex): boolean {
  const own = lastTerm(log)
  return lastLogTerm > own || (lastLogTerm === own && lastLogIndex >= log.lastIndex)
}

/**
 * Returns whether this node must refuse its vote, because a leader may still rely on it. In hashicorp/raft, a follower
 * keeps its leader until its own timer fires, so a majority must have noticed a crash before anyone wins.
 */
function holdsToLeader({ raft, monotonicNow }: RaftTurn, candidate: NodeId): boolean {
  if (raft.role === 'leader' || monotonicNow <= raft.noVoteUntil) return true
  if (!electsQuickly(raft)) return raft.leader !== null && raft.leader !== candidate
  return raft.leader !== null && monotonicNow - raft.lastContactAt < raft.config.electionTimeout
}

function canReachQuorum(raft: RaftState): boolean {
  let reached = 1
  for (const { isConnected } of raft.peers.values()) if (isConnected) reached += 1
  return reached >= quorum(raft)
}
