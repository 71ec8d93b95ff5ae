/** Options of a live cluster. */

import type { Topology } from '@fourtwelve/runtime-contract'
import type { HistoryRecord, NodeId, ServedReply, ServerConfig, SetupRequest } from '@fourtwelve/protocol'
import type { SharedState } from './machine/shared-state.ts'
import type { LagNote } from './node/lag-notes.ts'
import type { NodeSetup } from './setup/node-setup.ts'
import type { StorageMode } from './storage/node-storage.ts'

export interface LiveOptions {
  readonly topology: Topology
  readonly config: ServerConfig
  /** The address of each node, for responses that contain one. The default is the node's name. */
  readonly addresses?: NodeSetup['addresses']
  readonly lag: NodeSetup['lag']
  readonly forwardingDelay?: NodeSetup['forwardingDelay']
  /** The same seed makes random lags vary in the same way. */
  readonly seed: number
  readonly storage: StorageMode
  /** The data directory, or null to keep nothing on disk. */
  readonly folder: string | null
  /** If this directory is set, audit logs are written only below it. */
  readonly auditDirectory?: string | undefined
  /** Whether a jwt mount may fetch keys from other addresses than loopback. */
  readonly allowsRemoteKeys?: boolean | undefined
  /** True if no later process will open the data directory, so that it need not survive a crash. */
  readonly isTemporary?: boolean
  /** The number of log entries between checkpoints. `checkpoints.ts` describes the default. */
  readonly checkpointEvery?: number
  /** The root token to use, or null to generate a random one. */
  readonly rootToken: string | null
  /** Requests that a temporary node serves to create the initial state. */
  readonly given: readonly SetupRequest[]
  /** Receives the replies to the `given` requests before anything is written or started. Throw to cancel the start. */
  readonly onGivenReplies?: (replies: readonly ServedReply[]) => void
  /** The entry point of each node's thread, which is a module that calls `hostNode`. */
  readonly entry: URL
  /** Returns additional data that is sent to a node's thread together with its setup. */
  readonly extra: (node: NodeId) => unknown
  /** Nodes publish their state for a load balancer in this shared memory. A node without an entry publishes nothing. */
  readonly sharedStates?: ReadonlyMap<NodeId, SharedState>
  readonly recording: NodeSetup['recording']
  /**
   * Receives a batch of history records, usually from one node. `isCut` is true if that node has dropped earlier
   * records.
   */
  readonly observe: (records: readonly HistoryRecord[], isCut: boolean) => void
  /** If `onLagNote` is set, the nodes find out which 403s are due to lag, and which requests have `rootToken`. */
  readonly onLagNote?: ((note: LagNote) => void) | undefined
  /** Receives a message for the user before a data directory is migrated, and if a restore stays unfinished. */
  readonly onNotice?: (notice: string) => void
  /** Is called when a node's thread has ended unexpectedly. */
  readonly onNodeExit: (node: NodeId, reason: string) => void
}
