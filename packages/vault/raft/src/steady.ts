/**
 * In the steady state, each round of heartbeats repeats the one before it, so that a simulation can skip rounds. Both
 * functions require that no message is in flight.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import { heartbeatInterval } from './leader.ts'
import type { RaftState } from './state.ts'

/**
 * Returns whether this node is in the steady state. If all nodes are, then one of them leads, has committed its whole
 * log on every node, and has the responses to its last heartbeats.
 */
export function isSteady(raft: RaftState, monotonicNow: Micros): boolean {
  const { role, leader, log, peers } = raft
  if (role !== 'leader')
    return role === 'follower' && leader !== null && !raft.isCatchingUp && monotonicNow >= raft.noCampaignUntil
  const lastHeartbeatAt = raft.nextHeartbeatAt - heartbeatInterval(raft.config)
  for (const { isConnected, isProbed, matchIndex, lastContactAt } of peers.values())
    if (!isConnected || !isProbed || matchIndex !== log.lastIndex || lastContactAt !== lastHeartbeatAt) return false
  return log.committed === log.lastIndex
}

/**
 * Changes a steady node as if it had exchanged this many more rounds of heartbeats. Call this for all nodes at once.
 * Only the times that a heartbeat renews are changed.
 */
export function skipHeartbeats(raft: RaftState, rounds: number): void {
  const by = rounds * heartbeatInterval(raft.config)
  if (raft.role === 'leader') {
    raft.nextHeartbeatAt = micros(raft.nextHeartbeatAt + by)
    raft.leaseEnd = micros(raft.leaseEnd + by)
    for (const peer of raft.peers.values()) peer.lastContactAt = micros(peer.lastContactAt + by)
  } else {
    raft.lastContactAt = micros(raft.lastContactAt + by)
    raft.electionDeadline = micros(raft.electionDeadline + by)
  }
}
