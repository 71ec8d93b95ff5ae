/** The state of a live cluster as JSON: what the control API returns. It has no secrets. */

import type { FaultOf } from './fault.ts'
import type { FaultName } from './fault-catalog.ts'
import type { DialectName, JsonValue, LinkId, NodeId } from '@fourtwelve/protocol'
import type { NodeStatus } from './cluster.ts'
import type { ReplicatedClusterState } from './cluster-control.ts'

// The types in this file are aliases, because an interface is not assignable to `JsonObject`.

export type ClusterStatus = {
  readonly cluster_id: string
  /** The dialect is omitted if it is `vault`. */
  readonly dialect?: DialectName
  /** With performance replication, this lists all clusters. `cluster_id` is the id of the first. */
  readonly clusters?: readonly ReplicatedClusterJson[]
  readonly nodes: readonly NodeStatusJson[]
  readonly links: readonly LinkStatusJson[]
  /** The faults that are currently in effect. */
  readonly faults: readonly FaultStatusJson[]
}

export type ReplicatedClusterJson = {
  readonly cluster: string
  readonly cluster_id: string
  /** The mode is null while the cluster has no active node. */
  readonly mode: ReplicatedClusterState['mode']
  /** The cluster that this cluster replicates from, or null if there is none. */
  readonly primary: string | null
}

/** `role`, `term` and the positions in the log are null while the node does not run. */
export type NodeStatusJson = {
  readonly node: NodeId
  readonly address: string
  readonly running: boolean
  readonly paused: boolean
  readonly role: NodeStatus['role'] | null
  readonly term: NodeStatus['term'] | null
  readonly condition: FaultOf<'condition'>['condition']
  readonly persisted: number | null
  readonly applied: number | null
  readonly chain: number | null
  /** The number of entries that the cluster's active node has persisted and this node has not applied. */
  readonly behind: number | null
  readonly forwarding: { readonly delay: string; readonly fails: boolean }
}

export type LinkStatusJson = {
  readonly link: LinkId
  /** The lag in the syntax of scenario files. */
  readonly lag: JsonValue
  readonly held: boolean
  readonly cut: boolean
}

export type FaultStatusJson = {
  readonly fault: FaultName
  readonly target: NodeId | LinkId | ''
  /** The fault's parameters as text for people, such as `by 20ms`. */
  readonly parameters: string
}
