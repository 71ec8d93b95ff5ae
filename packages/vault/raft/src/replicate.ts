/**
 * The leader sends its log to its followers, and commits what a quorum has persisted.
 *
 * Invariants:
 * - An entry is sent only after the leader has persisted it.
 * - A follower gets every entry in order, or a snapshot in place of compacted ones.
 * - The commit index never goes back.
 */

import { walIndex, type NodeId, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { assert } from './assert.ts'
import { compact, entriesBetween, estimateCommitTimes, termAt, type Log } from './log.ts'
import type { MessageOf } from './messages.ts'
import { committedState } from './snapshot.ts'
import { nthHighest, quorum, type Progress, type RaftState } from './state.ts'
import type { RaftTurn } from './turn.ts'

export function replicate(turn: RaftTurn): void {
  for (const peer of turn.raft.peers.values()) replicateTo(turn, peer)
  advanceCommit(turn)
}

export function receiveAppendResponse(turn: RaftTurn, from: NodeId, matchIndex: WalIndex): void {
  const peer = turn.raft.peers.get(from)
  if (peer === undefined || matchIndex <= peer.matchIndex) return
  peer.matchIndex = matchIndex
  // The entry may be committed already, if a quorum persisted it before this follower did.
  if (matchIndex > turn.raft.log.committed) advanceCommit(turn)
  compactLog(turn.raft)
}

/**
 * Sends a follower the entries that it lacks. The response can arrive twice, because a follower also sends it unasked.
 */
export function receiveProbeResponse(turn: RaftTurn, from: NodeId, response: MessageOf<'probe-response'>): void {
  const { raft } = turn
  const peer = raft.peers.get(from)
  if (peer === undefined) return
  const matchIndex = findMatchIndex(raft.log, response)
  if (peer.isProbed) return receiveAppendResponse(turn, from, matchIndex)
  peer.isProbed = true
  peer.pendingSnapshot = null
  peer.sentIndex = matchIndex
  peer.matchIndex = matchIndex
  sendCommitsAfter(turn, from, response.commit)
  // The follower must learn where both logs match, even if there is nothing to add.
  if (!replicateTo(turn, peer)) sendEntries(turn, peer, [])
  advanceCommit(turn)
  compactLog(raft)
}

/**
 * Returns the last index that has the same term in both logs, which are equal up to there (thesis, 3.5). The search
 * runs backward, because the leader may have compacted entries that the follower does not know to be committed.
 */
function findMatchIndex(log: Log, { lastIndex, commit, terms }: MessageOf<'probe-response'>): WalIndex {
  let index = lastIndex
  for (const { term, from } of terms.toReversed())
    for (; index >= from; index = walIndex(index - 1)) if (termAt(log, index) === term) return index
  return commit
}

/** Sends each commit with its own time: a follower's replication lag runs from then. */
function sendCommitsAfter({ raft, effects }: RaftTurn, to: NodeId, known: WalIndex): void {
  const { term, log } = raft
  const missed = log.commitTimes.listAfter(known)
  for (const { through, at } of missed)
    effects.push({ kind: 'send', to, message: { kind: 'commit', term, commit: through, commitTime: at } })
  if (missed.at(-1)?.through === log.committed) return
  const message = { kind: 'commit', term, commit: log.committed, commitTime: log.committedAt } as const
  effects.push({ kind: 'send', to, message })
}

/** Sends what the follower has not been sent and the leader has persisted. Returns whether there was anything. */
function replicateTo(turn: RaftTurn, peer: Progress): boolean {
  const { raft, machine, effects } = turn
  const { log, term } = raft
  if (!peer.isConnected || !peer.isProbed) return false
  const { pendingSnapshot: snapshot } = peer
  if (snapshot !== null) {
    if (log.persisted < snapshot.index) return true
    effects.push({ kind: 'send', to: peer.id, message: { kind: 'snapshot', term, snapshot } })
    peer.sentIndex = snapshot.index
    peer.pendingSnapshot = null
    if (peer.sentIndex >= log.persisted) return true
  }
  if (peer.sentIndex >= log.persisted) return false
  const entries = entriesBetween(log, peer.sentIndex, log.persisted)
  if (entries === null) {
    peer.pendingSnapshot = committedState(raft, machine.entries(turn))
    return replicateTo(turn, peer)
  }
  sendEntries(turn, peer, entries)
  return true
}

function sendEntries({ raft, effects }: RaftTurn, peer: Progress, entries: readonly WalEntry[]): void {
  const { committed: commit, committedAt: commitTime } = raft.log
  const prevIndex = peer.sentIndex
  peer.sentIndex = entries.at(-1)?.index ?? prevIndex
  assert(peer.sentIndex === prevIndex + entries.length, 'a follower gets every entry in order')
  assert(entries.length === 0 || peer.sentIndex <= raft.log.persisted, 'only persisted entries are sent')
  const message = { kind: 'append', term: raft.term, prevIndex, entries, commit, commitTime } as const
  effects.push({ kind: 'send', to: peer.id, message })
}

/** Commits what a quorum has persisted, and announces it. */
function advanceCommit(turn: RaftTurn): void {
  const { raft, machine, effects, monotonicNow: commitTime } = turn
  const { log, term, peers } = raft
  const persisted: WalIndex[] = [log.persisted]
  for (const { matchIndex } of peers.values()) persisted.push(matchIndex)
  const commit = nthHighest(quorum(raft), persisted) ?? log.committed
  if (commit <= log.committed || commit < raft.firstIndexOfTerm) return
  assert(termAt(log, commit) === term, 'only an entry of its own term lets a leader commit')
  const announced = log.committed
  // A former leader may have committed its last entries, and acknowledged them, long before this commit.
  if (announced < raft.firstIndexOfTerm) estimateCommitTimes(log, walIndex(raft.firstIndexOfTerm - 1), commitTime)
  log.committed = commit
  log.committedAt = commitTime
  log.undoLog.commit(commit)
  log.commitTimes.add({ through: commit, at: commitTime })
  effects.push({ kind: 'committed', through: commit })
  machine.onCommitted(turn, commit)
  // A follower that is not probed yet must first get the commits that it has missed.
  for (const { id, isConnected, isProbed } of peers.values())
    if (isConnected && isProbed) sendCommitsAfter(turn, id, announced)
  compactLog(raft)
}

/** Removes committed entries that nobody needs any more, and those beyond `trailingLogs`. */
function compactLog({ log, peers, trailingLogs, isLogCopied }: RaftState): void {
  let everywhere: number = log.committed
  for (const { matchIndex } of peers.values()) everywhere = Math.min(everywhere, matchIndex)
  const unneeded = isLogCopied ? 0 : everywhere
  compact(log, walIndex(Math.min(log.committed, Math.max(unneeded, log.lastIndex - trailingLogs))))
}
