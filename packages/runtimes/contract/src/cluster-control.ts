/**
 * Control of a live cluster: the interface behind the control API, `ctl` and the test fixture.
 * Invariant: commands are executed one after the other, and each gets one result.
 */

import type {
  ClusterId,
  ClusterName,
  DialectName,
  HistoryRecord,
  LinkId,
  Micros,
  NodeId,
  ReplicatedCluster,
  Term,
  WalIndex,
} from '@fourtwelve/protocol'
import type { NodeStatus } from './cluster.ts'
import type { Fault, FaultOf } from './fault.ts'
import type { LagModel } from './lag/lag-model.ts'

/** Where the control API listens: it needs no token, so only this machine may reach it. */
export const CONTROL_HOST = '127.0.0.1'

export type ControlCommand =
  | Fault
  /** Replaces the cluster with a new one: the `given` data, and new keys, so no earlier token is accepted. */
  | { readonly kind: 'reset' }

/** The `reason` of a rejected command is a sentence for the user. */
export type ControlResult =
  | { readonly kind: 'done'; readonly state: ClusterState }
  | { readonly kind: 'rejected'; readonly reason: string }

export interface ClusterControl {
  readonly nodes: readonly NodeId[]
  /** Returns the current time on the clock that timestamps the history records. */
  clock(): Micros
  state(onState: (state: ClusterState) => void): void
  execute(command: ControlCommand, onResult: (result: ControlResult) => void): void
  /**
   * Reads the records that are kept since the start or the last reset, in order. A long history has lost its oldest
   * records.
   */
  history(onRecords: (records: readonly HistoryRecord[]) => void): void
  /**
   * Reads the next batch of records after `position`, for readers that follow the history. If the position is null or
   * no longer available, the result is the `run` record and the newest records.
   */
  recordsAfter(position: string | null, onPart: (part: HistoryPart) => void): void
}

export interface HistoryPart {
  /** The records are in the order in which they arrived. */
  readonly records: readonly HistoryRecord[]
  /** The position to pass to the next call of `recordsAfter`. */
  readonly position: string
}

export interface ClusterState {
  readonly cluster: ClusterId
  /** The dialect is omitted if it is `vault`. */
  readonly dialect?: DialectName
  /** With performance replication, this lists all clusters. `cluster` is the id of the first. */
  readonly clusters?: readonly ReplicatedClusterState[]
  /** The root token, or null if it is unknown. For example, a data directory holds only its hash. */
  readonly rootToken: string | null
  readonly nodes: readonly NodeControlState[]
  readonly links: readonly LinkControlState[]
  /** The faults that are in effect, in the order in which they began. */
  readonly faults: readonly Fault[]
}

export interface ReplicatedClusterState extends ReplicatedCluster {
  /** The mode is null while the cluster has no active node. */
  readonly mode: 'primary' | 'secondary' | null
  /** The cluster that this cluster replicates from, or null if there is none. */
  readonly primary: ClusterName | null
}

/** The fields from `role` to `chain` mean the same as in `NodeStatus`, and are null while the node is not running. */
export interface NodeControlState {
  readonly node: NodeId
  /** The base URL of the node's Vault API. */
  readonly address: string
  readonly running: boolean
  readonly paused: boolean
  readonly condition: FaultOf<'condition'>['condition']
  readonly role: NodeStatus['role'] | null
  readonly term: Term | null
  readonly persisted: WalIndex | null
  readonly applied: WalIndex | null
  readonly chain: number | null
  readonly forwarding: { readonly delay: Micros; readonly fails: boolean }
}

export interface LinkControlState {
  readonly link: LinkId
  readonly lag: LagModel
  readonly held: boolean
  readonly cut: boolean
}
