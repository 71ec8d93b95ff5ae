/** What the thread of a node starts with. */

import type { Distribution, LagPlan } from '@fourtwelve/runtime-contract'
import type { ClusterId, DialectName, NodeId, ServerConfig, Term } from '@fourtwelve/protocol'
import type { NodeOptions, OtherCluster } from '@fourtwelve/vault-node'
import type { StorageMode } from '../storage/node-storage.ts'
import type { ClusterKeys } from '../machine/real-crypto.ts'
import type { RunningTimeShare } from '../machine/running-time.ts'
import type { SharedState } from '../machine/shared-state.ts'

export interface NodeSetup {
  readonly id: NodeId
  /** The nodes of this node's own cluster. */
  readonly nodes: readonly NodeId[]
  readonly others: readonly OtherCluster[]
  /** `active` is the active node of a new cluster, or null if all of its nodes start sealed. */
  readonly active: NodeId | null
  /** The first id that the node assigns to requests that have none. Every node has its own range. */
  readonly firstRequest: number
  readonly term: Term
  readonly config: ServerConfig
  /** The address of each node. The default is the node's name. */
  readonly addresses: NonNullable<NodeOptions['addresses']>
  readonly identity: ClusterIdentity
  /** The directory of this node; null keeps nothing on disk. */
  readonly folder: string | null
  readonly storage: StorageMode
  /** Whether all nodes are starting together, so that no other node relies on this node's earlier messages. */
  readonly isClusterStart: boolean
  /** The lags of the links between nodes and between clusters. */
  readonly lag: LagPlan
  /** Forwarded requests, RPCs and their replies take this long to reach another node. The default is no delay. */
  readonly forwardingDelay?: Distribution | undefined
  /** The seed of the random replication lags. */
  readonly seed: number
  /** If this directory is set, audit logs are written only below it. */
  readonly auditDirectory?: string | undefined
  /** Whether a jwt mount may fetch keys from other addresses than loopback. */
  readonly allowsRemoteKeys?: boolean | undefined
  /** The number of log entries between checkpoints, or null for the default. */
  readonly checkpointEvery: number | null
  /** The first entries of a new cluster, for an empty disk; null if the disk must have a state. */
  readonly bootstrapRow: Uint8Array | null
  /** The node belongs to a new cluster, and waits for `start`. */
  readonly awaitsStart: boolean
  /** All threads of a cluster read the time from this memory, which `createSharedClock` creates. */
  readonly sharedClock: BigInt64Array
  readonly runningTime: RunningTimeShare
  /**
   * Shared memory in which the nodes of one cluster keep the start and end of a pause for a snapshot
   * (`snapshot-pause.ts`).
   */
  readonly pauseTimes: BigInt64Array
  /** If a load balancer is in use, the node publishes its state in this shared memory. */
  readonly sharedState?: SharedState | undefined
  readonly recording: Recording
  /** If `lagNotes` is set, the node reports a `LagNote` for some requests. */
  readonly lagNotes?: LagNotesSetup | undefined
}

export interface LagNotesSetup {
  /** The nodes share the `BroadcastChannel` with this name. */
  readonly channel: string
  readonly rootToken: string | null
}

/**
 * What happens to history records: with `asked`, the newest ones are kept until somebody asks; with `always`, they are
 * sent after each turn of the event loop.
 */
export type Recording = 'off' | 'asked' | 'always'

/** Identifies a cluster. Its keys are shared only with the clusters that it replicates with. */
export interface ClusterIdentity {
  /** The dialect is omitted if it is `vault`. */
  readonly dialect?: DialectName
  readonly cluster: ClusterId
  readonly clusterName: string
  readonly keys: ClusterKeys
}
