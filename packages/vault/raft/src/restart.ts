/**
 * Starts a node: with the same log as all others, or from its disk.
 *
 * Invariant: a restarted node follows no leader until it hears from one, and does not vote twice in a term.
 */

import { micros, term as asTerm, walIndex, type StoredValue, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { applyCommitted } from './apply.ts'
import { ageElectionTimer, randomTimeout, resetElectionTimer } from './election-timer.ts'
import { leaseDuration } from './leader.ts'
import { append, compact, lastTerm, startAfter, type LogPosition } from './log.ts'
import { electsQuickly, type HardState } from './state.ts'
import type { RaftTurn } from './turn.ts'

/** What a node's disk holds: a checkpoint, and the log after it. */
export interface PersistedState extends PersistedLog {
  /** The state at `index`. A value may be newer, if the entry that wrote it is in `entries` and committed. */
  readonly values: Iterable<readonly [string, StoredValue]>
}

/** The log on a node's disk, without the checkpoint's values, for a state machine that has loaded them already. */
export interface PersistedLog extends LogPosition {
  readonly entries: Iterable<WalEntry>
  /** The last commit index that was persisted; the log may be committed further. */
  readonly committed: WalIndex
  /** Null if no term or vote was ever persisted. */
  readonly hardState: HardState | null
}

/** Gives a new node the log that all nodes of the cluster start with, persisted and committed. */
export function bootstrap(turn: RaftTurn, entries: readonly WalEntry[]): void {
  const { raft } = turn
  const { log } = raft
  for (const entry of entries) append(log, entry)
  log.persisted = log.lastIndex
  applyCommitted(turn, log.lastIndex)
  raft.matchedInTerm = raft.term
  for (const peer of raft.peers.values()) {
    peer.sentIndex = log.lastIndex
    peer.matchIndex = log.lastIndex
  }
  startTimeouts(turn)
}

/**
 * Starts the lease of a new cluster's leader, and the election timeouts of its followers. All nodes must count from the
 * same time: otherwise a follower could vote for another node before the lease ends.
 */
export function startTimeouts(turn: RaftTurn): void {
  const { raft, monotonicNow } = turn
  for (const peer of raft.peers.values()) peer.lastContactAt = monotonicNow
  resetElectionTimer(turn)
  if (!raft.config.electsQuickly) ageElectionTimer(turn)
  if (raft.role !== 'leader') return
  raft.nextHeartbeatAt = monotonicNow
  raft.leaseEnd = micros(monotonicNow + leaseDuration(raft.config))
}

/** A restart reads and applies entries in batches of this size, so that a long log is never in memory as a whole. */
const REPLAYED_AT_ONCE = 256

/**
 * Without quick elections, the first election timeout after a restart is longer by this factor (Vault's
 * `initialTimeoutMultiplier`).
 */
const FIRST_TIMEOUT_FACTOR = 3

/**
 * Restores a node from its disk. `isClusterStart` means that all nodes start together, so no leader's lease relies on
 * this one.
 */
export function restart(turn: RaftTurn, persisted: PersistedState | PersistedLog, isClusterStart: boolean): void {
  const { raft, machine, monotonicNow } = turn
  const { log } = raft
  const { index, entries, committed, hardState } = persisted
  if ('values' in persisted) machine.restore(turn, persisted.values)
  startAfter(log, persisted)
  const replay = (): void => {
    log.persisted = log.lastIndex
    applyCommitted(turn, walIndex(Math.min(log.lastIndex, Math.max(committed, index))))
    // Followers need only the last `trailingLogs` entries, so older ones are dropped during the replay.
    compact(log, walIndex(Math.min(log.applied, committed - raft.trailingLogs)))
  }
  for (const entry of entries) {
    append(log, entry)
    if (entry.index % REPLAYED_AT_ONCE === 0) replay()
  }
  replay()
  for (const peer of raft.peers.values()) {
    peer.isConnected = false
    peer.isProbed = false
  }
  raft.term = asTerm(Math.max(raft.term, hardState?.term ?? 0, lastTerm(log)))
  raft.votedFor = hardState?.term === raft.term ? hardState.votedFor : null
  raft.isCatchingUp = true
  const isSingle = raft.voters.length === 1
  raft.isClusterStart = isSingle || isClusterStart
  if (!raft.isClusterStart) raft.noVoteUntil = micros(monotonicNow + leaseDuration(raft.config))
  raft.noCampaignUntil = electsQuickly(raft)
    ? raft.noVoteUntil
    : micros(monotonicNow + FIRST_TIMEOUT_FACTOR * randomTimeout(raft))
  resetElectionTimer(turn)
  if (isSingle) raft.electionDeadline = monotonicNow
}
