/** Declares what `serveCluster` takes and returns. */

import type { ClusterControl } from '@fourtwelve/runtime-contract'
import { startLiveCluster, type LagNote, type LiveCluster, type StorageMode } from '@fourtwelve/live'
import type { ClusterName, Dialect, HistoryRecord, NodeId } from '@fourtwelve/protocol'
import type { ServeConfig } from '@fourtwelve/scenario'
import type { Listening } from './free-ports.ts'
import type { TlsFiles } from './self-signed-certificate.ts'

export interface ServeOptions extends Listening {
  readonly served: ServeConfig
  /** The seed of random lags. The default is 1, as in scenarios. */
  readonly seed?: number
  readonly forwardingDelay?: Parameters<typeof startLiveCluster>[0]['forwardingDelay']
  readonly tls: TlsFiles | null
  /** The addresses that nodes hand out in place of their own, because their clients must go through a proxy. */
  readonly advertised?: Readonly<Record<NodeId, string>> | undefined
  /** The root token that the cluster must have, even if it comes from a data directory. Null allows any token. */
  readonly rootToken: string | null
  /** The root token of a new cluster if `rootToken` is null. Default: a random token. */
  readonly defaultRootToken?: string | undefined
  /** Whether `secret/` of a new cluster is KV version 1 instead of 2. */
  readonly hasKvV1?: boolean | undefined
  readonly storage: StorageMode
  /** The data directory. With null, a temporary directory is used, or none if the storage is `memory`. */
  readonly data: string | null
  /** If it is given, audit logs are written only below this directory. */
  readonly auditDirectory?: string | undefined
  /** Whether a jwt mount may fetch keys from other addresses than loopback. */
  readonly allowsRemoteKeys?: boolean | undefined
  /** Entries between two checkpoints of a node. */
  readonly checkpointEvery?: number
  readonly hasDebugHeaders: boolean
  readonly keepsHistory: boolean
  /** Receives the records of the nodes instead of the history. The caller records its clients itself. */
  readonly onRecords?: (records: readonly HistoryRecord[]) => void
  /**
   * Receives the records of the nodes as they arrive, in addition to the history. It is ignored if `onRecords` is set.
   */
  readonly watchRecords?: ((records: readonly HistoryRecord[]) => void) | undefined
  readonly onLagNote?: ((note: LagNote) => void) | undefined
  /** The file in which the nodes record the tokens that clients obtain or look up. */
  readonly tokenLog?: string | undefined
  /** Called when a node exits unexpectedly. */
  readonly onNodeExit: (node: NodeId, why: string) => void
  readonly onReset: (running: RunningCluster) => void
  /**
   * `onAdoption` is called when the cluster has adopted a snapshot's keys. Its root token and unseal keys are then
   * unknown.
   */
  readonly onAdoption?: (running: RunningCluster) => void
  /** Called with Vault's warnings about the `given` data, and with the notices of the live runtime. */
  readonly onWarning: (warning: string) => void
}

export interface RunningCluster {
  readonly cluster: LiveCluster
  readonly dialect: Dialect
  /** The active node of each cluster after the start. */
  readonly active: readonly [NodeId, ...NodeId[]]
  /** With performance replication: the primary after the start. */
  readonly primary: ClusterName | null
  readonly control: ClusterControl
  readonly addresses: Readonly<Record<NodeId, string>>
  readonly controlAddress: string
  readonly balancerAddress: string | null
  /** For VAULT_ADDR: the load balancer, or the first active node. */
  readonly vaultAddress: string
  /**
   * Returns null if the token is unknown: the cluster started uninitialized, or the data directory has only its hash.
   */
  rootToken(): string | null
  /** Whether the data directory already contained the cluster. `given` was not applied then. */
  readonly isExisting: boolean
  stop(): Promise<void>
}
