/** Builds the `NodeStatus` of a simulated node. */

import type { NodeStatus } from '@fourtwelve/runtime-contract'
import { followedPrimary, reportedRole, type NodeState } from '@fourtwelve/vault-node'

export function statusOf(state: NodeState, running: boolean): NodeStatus {
  const { id, raft } = state
  const primary = followedPrimary(state)
  return {
    node: id,
    running,
    role: reportedRole(state),
    term: raft.term,
    persisted: raft.log.persisted,
    committed: raft.log.committed,
    applied: raft.log.applied,
    chain: raft.log.chain,
    ...(raft.isCatchingUp ? { isCatchingUp: true } : {}),
    ...(primary === null ? {} : { primary }),
  }
}
