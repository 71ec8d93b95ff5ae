/**
 * Makes a performance standby on Consul storage see every acknowledged write, although it has its own copy of the data
 * (docs/vault/replication.md#consul-storage). Like Raft's ReadIndex, the standby asks its peers where their logs end,
 * and serves the request when it has applied that much. Writes never wait for this.
 *
 * Invariants:
 * - An acknowledged write is in the log of the active node, and in that of one node among any half of the nodes.
 * - The waits end in the order of their arrival, each after half an election timeout at the latest.
 */

import { micros, type Micros, type NodeId, type VaultRequest } from '@fourtwelve/protocol'
import { leaseDuration, nthHighest } from '@fourtwelve/raft'
import type { ReadIndexMessage } from '../messages/peer-message.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import { WAITING_MAX } from '../response/respond.ts'
import { effectiveRole } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import type { ReadWait } from '../state/pending.ts'
import { readRunningTime, type Turn } from '../state/turn.ts'

export const readsSharedStorage = (node: NodeState): boolean =>
  node.config.switches.storage === 'consul' && effectiveRole(node) === 'performance-standby'

/** Holds a request until the node has applied every write that was acknowledged before the request arrived. */
export function awaitReadIndex(turn: Turn, id: RequestId, request: VaultRequest): void {
  const { raft, waiting, failover } = turn.node
  if (waiting.reads.size >= WAITING_MAX) return failover.held.push({ id, request, mayLackWrites: true })
  const call = waiting.nextCall++
  const asked = [...raft.peers.keys()].filter((peer) => isConnected(turn.node, peer))
  for (const to of asked) turn.effects.push({ kind: 'send', to, message: { kind: 'read-index', call } })
  const deadline = readRunningTime(turn) + leaseDuration(raft.config)
  waiting.reads.set(call, { id, request, deadline, asked, lastIndexes: [raft.log.lastIndex] })
}

export function receiveReadIndex({ node, raft, effects }: Turn, from: NodeId, message: ReadIndexMessage): void {
  const { call, lastIndexes } = message
  if (lastIndexes === undefined) {
    // The leader has every acknowledged write, so it answers for all nodes.
    const answer = (raft.role === 'leader' ? raft.voters : [raft.id]).map(() => raft.log.lastIndex)
    effects.push({ kind: 'send', to: from, message: { ...message, lastIndexes: answer } })
    return
  }
  const wait = node.waiting.reads.get(call)
  if (wait === undefined) return
  wait.asked = wait.asked.filter((peer) => peer !== from)
  wait.lastIndexes.push(...lastIndexes)
}

/** Queues the requests whose waits have ended. Each continues in its own turn. */
export function endReadWaits(turn: Turn): void {
  const { node, raft } = turn
  for (const [call, wait] of node.waiting.reads) {
    const { id, request, deadline, asked } = wait
    const index = findReadIndex(node, wait)
    const mayLackWrites = index === undefined || raft.log.applied < index || !readsSharedStorage(node)
    const canProgress =
      asked.some((peer) => isConnected(node, peer)) || (index !== undefined && isConnected(node, raft.leader))
    if (mayLackWrites && canProgress && readsSharedStorage(node) && readRunningTime(turn) < deadline) return
    node.waiting.reads.delete(call)
    node.failover.held.push({ id, request, mayLackWrites })
  }
}

/** Returns the lowest index that the logs of half of the nodes do not exceed, or undefined if too few have answered. */
const findReadIndex = ({ raft }: NodeState, { lastIndexes }: ReadWait): number | undefined =>
  nthHighest(lastIndexes.length + 1 - Math.ceil(raft.voters.length / 2), lastIndexes)

const isConnected = ({ raft }: NodeState, peer: NodeId | null): boolean =>
  peer !== null && raft.peers.get(peer)?.isConnected === true

/** Returns the monotonic time at which the oldest wait times out, or null if no request waits. */
export function nextReadDeadline({ raft, waiting }: NodeState): Micros | null {
  if (waiting.reads.size > 0)
    for (const { deadline } of waiting.reads.values()) return micros(deadline + raft.postponedBy)
  return null
}
