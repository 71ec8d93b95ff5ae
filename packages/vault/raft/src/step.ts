/**
 * Handles the messages, timers, disk writes and connections of a Raft node. Raft is as in Ongaro's thesis
 * (https://github.com/ongardie/dissertation), whose sections are cited in this folder, with pre-vote, leader leases and
 * leadership transfer.
 *
 * Unlike etcd/raft, a leader applies its entries when it appends them, and undoes them if it loses its leadership. The
 * runtime can make a follower wait for `release` before it applies an entry, which simulates replication lag.
 */

import type { NodeId, WalIndex } from '@fourtwelve/protocol'
import { acknowledge, receiveEntries, receiveSnapshot } from './append-entries.ts'
import { learnCommit } from './apply.ts'
import { campaign, campaignIfTimedOut, hastenElection, receiveVoteRequest, receiveVoteResponse } from './election.ts'
import { acceptFromFollower, acceptFromLeader, enterTerm, probeResponse } from './follower.ts'
import { askToCampaign, receiveHeartbeatResponse, sendHeartbeats } from './leader.ts'
import type { MessageOf, RaftMessage } from './messages.ts'
import { receiveAppendResponse, receiveProbeResponse, replicate } from './replicate.ts'
import type { RaftTurn } from './turn.ts'

export function receive(turn: RaftTurn, from: NodeId, message: RaftMessage): void {
  const { term } = message
  switch (message.kind) {
    case 'append':
    case 'commit':
    case 'snapshot':
    case 'probe':
    case 'heartbeat':
    case 'timeout-now':
      return acceptFromLeader(turn, from, term) ? receiveFromLeader(turn, from, message) : undefined
    case 'probe-response':
      return acceptFromFollower(turn, term) ? receiveProbeResponse(turn, from, message) : undefined
    case 'append-response':
      return acceptFromFollower(turn, term) ? receiveAppendResponse(turn, from, message.matchIndex) : undefined
    case 'heartbeat-response':
      return acceptFromFollower(turn, term) ? receiveHeartbeatResponse(turn, from, message.sentAt) : undefined
    case 'vote-request':
      return receiveVoteRequest(turn, from, message)
    case 'vote-response':
      return receiveVoteResponse(turn, from, message)
    case 'transfer-declined':
      return term === turn.raft.term ? askToCampaign(turn, message.fallbacks) : undefined
    case 'stale-term':
      return term > turn.raft.term ? enterTerm(turn, term, null) : undefined
  }
}

type FromLeader = MessageOf<'append' | 'commit' | 'snapshot' | 'probe' | 'heartbeat' | 'timeout-now'>

function receiveFromLeader(turn: RaftTurn, from: NodeId, message: FromLeader): void {
  const { effects } = turn
  switch (message.kind) {
    case 'append':
      receiveEntries(turn, message.prevIndex, message.entries)
      return learnCommit(turn, message.commit, message.commitTime)
    case 'commit':
      return learnCommit(turn, message.commit, message.commitTime)
    case 'snapshot':
      return receiveSnapshot(turn, message.snapshot)
    case 'probe':
      return void effects.push({ kind: 'send', to: from, message: probeResponse(turn) })
    case 'heartbeat': {
      const { term, sentAt } = message
      return void effects.push({ kind: 'send', to: from, message: { kind: 'heartbeat-response', term, sentAt } })
    }
    case 'timeout-now':
      if (turn.machine.canCampaign(turn)) return campaign(turn, true)
      effects.push({ kind: 'send', to: from, message: { ...message, kind: 'transfer-declined' } })
  }
}

/** Handles the runtime's report that the disk has all entries up to `through`. */
export function persisted(turn: RaftTurn, through: WalIndex): void {
  const { role, log } = turn.raft
  if (through > log.persisted) log.persisted = through
  if (role === 'leader') replicate(turn)
  else acknowledge(turn)
}

/** Sends heartbeats or starts an election, if either is due. Call this at the time that `nextTick` returns. */
export function tick(turn: RaftTurn): void {
  const { role, voters, nextHeartbeatAt } = turn.raft
  if (role === 'leader' && voters.length > 1 && turn.monotonicNow >= nextHeartbeatAt) sendHeartbeats(turn)
  campaignIfTimedOut(turn)
}

/**
 * Handles a new connection to a peer. The follower describes its log, and the leader continues from there. Either end
 * may learn of the connection first.
 */
export function connected(turn: RaftTurn, id: NodeId): void {
  const { raft, effects } = turn
  const peer = raft.peers.get(id)
  if (peer === undefined || peer.isConnected) return
  peer.isConnected = true
  peer.connectionChangedAt = turn.monotonicNow
  peer.isProbed = false
  hastenElection(turn)
  if (raft.role === 'leader') effects.push({ kind: 'send', to: id, message: { kind: 'probe', term: raft.term } })
  else if (raft.leader === id) effects.push({ kind: 'send', to: id, message: probeResponse(turn) })
}

/** Handles a lost connection to a peer. Messages that were in flight on it are lost. */
export function disconnected(turn: RaftTurn, id: NodeId): void {
  const { raft, machine } = turn
  const peer = raft.peers.get(id)
  if (peer === undefined || !peer.isConnected) return
  peer.isConnected = false
  peer.connectionChangedAt = turn.monotonicNow
  if (raft.leader === id) machine.onLeaderLost(turn)
}
