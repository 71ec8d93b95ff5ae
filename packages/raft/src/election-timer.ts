/** When a follower campaigns. */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { RaftState } from './state.ts'
import type { RaftTurn } from './turn.ts'

/** A random time of at least `least`, and less than `least + spread`. */
export function randomDelay(raft: RaftState, least: number, spread: number): Micros {
  let bits = raft.random
  bits ^= bits << 13
  bits ^= bits >>> 17
  bits ^= bits << 5
  raft.random = bits >>> 0
  return micros(Math.floor(least + (raft.random / 2 ** 32) * spread))
}

/** Restarts the timer with a new random timeout. */
export function resetElectionTimer({ raft, monotonicNow }: RaftTurn): void {
  const { electionTimeout } = raft.config
  raft.electionTimeout = randomDelay(raft, electionTimeout, electionTimeout)
  heardFromLeader(raft, monotonicNow)
}

/** Restarts the timer. */
export function heardFromLeader(raft: RaftState, now: Micros): void {
  raft.lastContactAt = now
  setElectionDeadline(raft, now + raft.electionTimeout)
}

export function setElectionDeadline(raft: RaftState, at: number): void {
  raft.electionDeadline = micros(Math.max(at, raft.noCampaignUntil))
}

/** When `tick` is due; null for the leader of a cluster of one node. */
export function nextTick({ role, voters, nextHeartbeatAt, leaseEnd, electionDeadline }: RaftState): Micros | null {
  if (role !== 'leader') return electionDeadline
  // The lease includes its last microsecond.
  return voters.length === 1 ? null : micros(Math.min(nextHeartbeatAt, leaseEnd + 1))
}

/** Takes a span of time out of the lease and the timeouts. That is safe only if all voters take out the same span. */
export function postponeTimeouts(raft: RaftState, by: Micros): void {
  for (const time of ['leaseEnd', 'lastContactAt', 'electionDeadline', 'noVoteUntil'] as const)
    raft[time] = micros(raft[time] + by)
}
