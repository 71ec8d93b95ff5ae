/** One Vault node as a synchronous function. Pure. */

export {
  appliedPosition,
  committedState,
  knownCommitted,
  persistedState,
  type HardState,
  type LogPosition,
  type PersistedState,
  type Snapshot,
} from '@fourtwelve/raft'
export {
  bootstrapCluster,
  bootstrapNode,
  bootstrapSecondary,
  renumberLog,
  startTogether,
  type Bootstrap,
  type PrimarySource,
} from './bootstrap.ts'
export type { NodeEvent } from './event.ts'
export type { NodeAddress, NodeCondition, NodeOptions, NodeState, Role } from './node-state.ts'
export { laneOf, type PeerMessage } from './peers/peer-message.ts'
export { recoverNode } from './recover.ts'
export {
  followedPrimary,
  primaryIndex,
  replicationRole,
  type OtherCluster,
  type ReplicationRole,
} from './replication/role.ts'
export { workKind } from './request/resolve.ts'
export { NO_REQUEST, type RequestId } from './request/resolved-request.ts'
export { step } from './step.ts'
export { convertLegacyState } from './storage/legacy-state.ts'
export { epochIn, epochOf } from './tokens/consistent-token.ts'
export type { Effect } from './turn.ts'
