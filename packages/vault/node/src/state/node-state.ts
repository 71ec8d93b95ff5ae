/**
 * Everything that one node knows. Only `step` changes it.
 *
 * Invariant: what is not in `raft` or `store` may be lost in a restart without losing an acknowledged write.
 */

import {
  dialectOf,
  DIGEST_START,
  micros,
  mixText,
  NO_INDEX,
  type ClusterId,
  type Micros,
  type NodeId,
  type ServerConfig,
  type Term,
  type WalIndex,
} from '@fourtwelve/protocol'
import { createRaft, type RaftState } from '@fourtwelve/raft'
import type { Catalog } from '@fourtwelve/vault-sdk'
import { createEchoState, type EchoState } from '../messages/gauges.ts'
import type { Mount } from '../mounts/mount.ts'
import type { Namespace } from '../namespaces/namespace.ts'
import { createAclCache, type AclCache } from '../policy/acl-cache.ts'
import type { TokenCache } from '../records/consistent-token.ts'
import type { GroupIndex } from '../records/group.ts'
import type { LoginFailures } from '../records/locked-user.ts'
import type { RateLimits } from '../records/quota.ts'
import type { OtherCluster } from '../records/replication-role.ts'
import type { Settings } from '../records/settings.ts'
import { Store } from '../storage/store.ts'
import { TokenCompactor } from './compact-tokens.ts'
import { createEventState, type EventState } from './event-state.ts'
import { ExpiryQueue } from './expiry-queue.ts'
import { createFailoverState, type FailoverState } from './failover-state.ts'
import { createPrimaryFeed, type PrimaryFeed, type Secondary } from './feeds.ts'
import { createKeyOperations, type KeyOperations } from './key-operations.ts'
import { createWaiting, type Waiting } from './pending.ts'
import type { RevokeJob } from './revoke-job.ts'
import { WriteBudget } from './write-budget.ts'

/** The active node is the Raft leader. A standby that may not serve reads yet is a plain one. */
export type Role = 'active' | 'performance-standby' | 'standby'

export class NodeState {
  readonly id: NodeId
  readonly cluster: ClusterId
  readonly clusterName: string
  readonly config: ServerConfig
  readonly catalog: Catalog
  /** The clusters that it replicates with. */
  readonly others: readonly OtherCluster[]
  /** See `addressOf`. */
  readonly addresses: Readonly<Record<NodeId, NodeAddress>>
  readonly raft: RaftState
  /** The state that the log was applied to. */
  readonly store: Store = new Store()
  /** See `compactsTokens`. */
  readonly compactor: TokenCompactor | null
  /** When this node became active; null while it is not. */
  activeSince: Micros | null = null
  /**
   * What this node has of the WAL, as tokens and X-Vault-Index require it: the applied index, but over Consul, where
   * reads are ahead of it.
   */
  localIndex: WalIndex = NO_INDEX
  /** Switch `index_after_election: unknown`: `localIndex` is 0 until a request of the new term is applied. */
  isLocalIndexUnknown = false
  condition: NodeCondition = 'normal'
  /** How far its clock is ahead. */
  clockSkew: Micros = micros(0)
  readonly waiting: Waiting = createWaiting()
  readonly expiries: ExpiryQueue = new ExpiryQueue()
  readonly revocations: RevokeJob[] = []
  /** By `lockedUserKey`; the one that failed longest ago first. */
  readonly loginFailures: Map<string, LoginFailures> = new Map()
  /** By the uuid of a new KV version 2 mount: when this node begins to serve it, in monotonic time. */
  readonly upgradingMounts: Map<string, Micros> = new Map()
  /** Longest path first. Derived from `store`; null when it must be derived again. */
  mounts: readonly Mount[] | null = null
  /** Without the root namespace. Derived from `store`; null when it must be derived again. */
  namespaces: readonly Namespace[] | null = null
  /** Derived from `store`; null when it must be derived again. */
  groups: GroupIndex | null = null
  /** Derived from `store`; null when they must be derived again. */
  settings: Settings | null = null
  readonly rateLimits: RateLimits = new Map()
  readonly aclCache: AclCache
  readonly tokenCache: TokenCache = new Map()
  keyOperations: KeyOperations = createKeyOperations()
  readonly echo: EchoState = createEchoState()
  readonly events: EventState = createEventState()
  readonly writeBudget: WriteBudget = new WriteBudget()
  /** Active node of a primary: the nodes that copy its log. */
  readonly secondaries: Map<NodeId, Secondary> = new Map()
  /** Active node of a secondary. */
  primaryFeed: PrimaryFeed = createPrimaryFeed()
  readonly failover: FailoverState
  /** A request of this turn wants the node to step down after it. */
  stepsDown = false
  /** The time of the one timer that is set; null for none. */
  wakeAt: Micros | null = null

  /** A node with an empty log. */
  constructor({ id, cluster, clusterName, config, ...options }: NodeOptions) {
    this.id = id
    this.cluster = cluster
    this.clusterName = clusterName
    this.config = config
    this.catalog = options.catalog
    this.others = options.others ?? []
    this.addresses = options.addresses ?? {}
    this.compactor = options.compactsTokens === true ? new TokenCompactor(this.store) : null
    this.aclCache = createAclCache(options.parsedPolicies)
    this.failover = createFailoverState(options.active)
    this.raft = createRaft({
      id,
      voters: options.nodes,
      leader: options.active,
      term: options.term,
      config: {
        electionTimeout: config.election_timeout,
        electsQuickly: config.switches.failover === 'quick',
        // Over Consul all nodes read the same storage: they see a write at once, and only their index lags.
        appliesOnCommit: config.switches.storage === 'consul',
      },
      trailingLogs: config.replication.logshipper_buffer_length,
      seed: options.electionSeed ?? mixText(DIGEST_START, id),
    })
    if (this.others.length > 0) this.raft.copiedIndex = NO_INDEX
  }

  get role(): Role {
    const { role, leader, isCatchingUp } = this.raft
    if (role === 'leader') return 'active'
    const servesReads = this.config.switches.edition === 'enterprise' && !this.config.disable_performance_standby
    const isServing = !isCatchingUp && (leader !== null || dialectOf(this.config).readsAlone)
    return servesReads && isServing ? 'performance-standby' : 'standby'
  }

  /** The active node, as far as this one knows. */
  get active(): NodeId | null {
    return this.raft.leader
  }
}

/** How a node acts towards its clients, apart from its role. See `node-condition.ts`. */
export type NodeCondition =
  | 'normal'
  /** It has no keys, and rejects everything with a 503 (docs/vault/http.md#status-codes). */
  | 'sealed'
  /** As sealed, and `sys/health` and `sys/init` say so. */
  | 'uninitialized'
  /** Its cluster is a DR secondary, which serves no clients (docs/vault/http.md#status-codes). */
  | 'dr-secondary'
  /**
   * It forwards everything. An active node acts as if it had stepped down (docs/vault/failover.md#failover-timeline).
   */
  | 'plain-standby'
  /** As the active node, it rejects every write of a client with a 503 (docs/vault/http.md#overload). */
  | 'overloaded'

export interface NodeAddress {
  /** For clients (Vault's `api_addr`): `http://n0:8200`. */
  readonly api: string
  /** For other nodes (`cluster_addr`): `https://n0:8201`. */
  readonly cluster: string
}

/** A node without a given address has Vault's own ports, on a host that is named like the node: `n0`, `n0.east`. */
export const addressOf = ({ addresses }: NodeState, id: NodeId): NodeAddress => addresses[id] ?? defaultAddressOf(id)

export function defaultAddressOf(id: NodeId): NodeAddress {
  const host = id.split('/').reverse().join('.')
  return { api: `http://${host}:8200`, cluster: `https://${host}:8201` }
}

export interface NodeOptions {
  readonly id: NodeId
  readonly cluster: ClusterId
  readonly clusterName: string
  readonly nodes: readonly NodeId[]
  /** Who is active at the start; null for none. */
  readonly active: NodeId | null
  readonly term: Term
  /** Seeds the random election timeouts. Default: derived from the node's id. */
  readonly electionSeed?: number
  readonly config: ServerConfig
  readonly catalog: Catalog
  /** The clusters that it replicates with. Default: none. */
  readonly others?: readonly OtherCluster[]
  /** Whether it stores smaller copies of tokens. Default: no, because simulated nodes share the originals. */
  readonly compactsTokens?: boolean
  /** Simulated nodes store the same objects, so they can share what they have parsed. Default: its own. */
  readonly parsedPolicies?: AclCache['parsed']
  /** A node without an address here has a default one, see `addressOf`. */
  readonly addresses?: Readonly<Record<NodeId, NodeAddress>>
}
