/**
 * `sys/replication/`: reports and changes this cluster's role in replication, and reports its progress
 * (docs/vault/system.md#replication-status).
 */

import { clusterOf, micros, type ClusterName, type JsonObject, type Micros, type NodeId } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readString, readStringList } from '@fourtwelve/vault-sdk'
import { put, putAll, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { sanitizePath } from '../mounts/mount.ts'
import { epochOf } from '../records/consistent-token.ts'
import { primaryIndex, primaryPosition, replicationRole, type ReplicationRole } from '../records/replication-role.ts'
import { restartFeed } from '../replication/follow-primary.ts'
import type { PathsFilter } from '../replication/paths-filter.ts'
import { isConnected } from '../replication/ship-log.ts'
import { addressOf, defaultAddressOf, type NodeState } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'
import { isEnterprise } from '../state/version.ts'
import { pathsFilterKey, PRIMARY_POSITION_KEY, REPLICATION_ROLE_KEY } from '../storage/keys.ts'

/** The status of replication needs no token. */
const statusPath = (path: string, statusOf: (context: RequestContext) => JsonObject): PathSpec => ({
  path,
  unauthenticated: true,
  onDrSecondary: true,
  operations: { read: { on: 'any', handle: (context) => ({ kind: 'data', data: statusOf(context) }) } },
})

const PRIMARY_FIELDS = {
  token: readString,
  primary_api_addr: readString,
  update_primary_addrs: readStringList,
} as const
const FILTER_FIELDS = { id: readString, mode: readString, paths: readStringList } as const
const FILTER_PATH = 'replication/performance/primary/paths-filter/:id'

export const REPLICATION_PATHS: readonly PathSpec[] = [
  statusPath('replication/status', (context) =>
    isEnterprise(context.turn.node.config)
      ? { dr: drStatus(context), performance: performanceStatus(context) }
      : DISABLED,
  ),
  statusPath('replication/performance/status', performanceStatus),
  statusPath('replication/dr/status', drStatus),
  {
    path: 'replication/performance/secondary/promote',
    operations: {
      write: {
        on: 'active',
        forwardsUntried: true,
        handle: (context) => changeRole(context, 'secondary', { mode: 'primary' }),
      },
    },
  },
  {
    path: 'replication/performance/primary/demote',
    operations: {
      write: {
        on: 'active',
        forwardsUntried: true,
        handle: (context) => changeRole(context, 'primary', { mode: 'secondary', primary: null }),
      },
    },
  },
  {
    path: 'replication/performance/secondary/update-primary',
    fields: PRIMARY_FIELDS,
    operations: { write: { on: 'active', forwardsUntried: true, handle: updatePrimary } },
  },
  {
    path: FILTER_PATH,
    fields: FILTER_FIELDS,
    operations: {
      read: { on: 'any', handle: readFilter },
      write: { on: 'active', handle: writeFilter },
      delete: { on: 'active', handle: deleteFilter },
    },
  },
]

const DISABLED: JsonObject = { mode: 'disabled' }

/** The primary of a DR secondary is not simulated. */
function drStatus({ turn }: RequestContext): JsonObject {
  const { node } = turn
  if (node.condition !== 'dr-secondary') return DISABLED
  return {
    cluster_id: node.cluster,
    known_primary_cluster_addrs: [],
    last_remote_wal: node.localIndex,
    mode: 'secondary',
    primaries: [],
    primary_cluster_addr: '',
    secondary_id: node.clusterName,
    ssct_generation_counter: epochOf(node),
    state: 'stream-wals',
  }
}

/** Operators compare `last_performance_wal` of the primary with `last_remote_wal` of the secondary. */
function performanceStatus({ turn }: RequestContext): JsonObject {
  const { node } = turn
  const role = replicationRole(node)
  if (role === null) return DISABLED
  // All clusters that replicate report the id of their primary in this field.
  const cluster_id = role.mode === 'primary' ? node.cluster : (primaryPosition(node)?.cluster ?? node.cluster)
  const common = { cluster_id, mode: role.mode, ssct_generation_counter: epochOf(node) }
  return role.mode === 'primary' ? { ...common, ...ofPrimary(turn) } : { ...common, ...ofSecondary(node, role.primary) }
}

/** Formats a running time as the time on the node's clock. */
const formatHeartbeat = ({ clockSkew, raft }: NodeState, at: Micros): string =>
  rfc3339Nano(micros(at + raft.postponedBy + clockSkew))

function ofPrimary(turn: Turn): JsonObject {
  const { node } = turn
  return {
    known_secondaries: node.others.map(({ name }) => name),
    last_performance_wal: node.localIndex,
    primary_cluster_addr: '',
    secondaries: Array.from(node.secondaries, ([id, secondary]) => ({
      ...addressesOf(node, id),
      node_id: clusterOf(id),
      connection_status: isConnected(secondary, turn) ? 'connected' : 'disconnected',
      last_heartbeat: formatHeartbeat(node, secondary.askedAt),
    })),
    state: 'running',
  }
}

function ofSecondary(node: NodeState, primary: ClusterName | null): JsonObject {
  const { active, heardAt, waiting } = node.primaryFeed
  const nodes = node.others.find(({ name }) => name === primary)?.nodes ?? []
  return {
    connection_state: active === null && node.role === 'active' ? 'transient_failure' : 'ready',
    known_primary_cluster_addrs: nodes.map((id) => addressOf(node, id).cluster),
    last_remote_wal: primaryIndex(node),
    primaries:
      active === null
        ? []
        : [
            {
              ...addressesOf(node, active),
              connection_status: 'connected',
              last_heartbeat: formatHeartbeat(node, heardAt),
            },
          ],
    primary_cluster_addr: active === null ? '' : addressOf(node, active).cluster,
    secondary_id: clusterOf(node.id),
    state: primary === null ? 'idle' : waiting.some(({ kind }) => kind === 'snapshot') ? 'merkle-sync' : 'stream-wals',
  }
}

function addressesOf(node: NodeState, id: NodeId): JsonObject {
  const { api, cluster } = addressOf(node, id)
  return { api_address: api, cluster_address: cluster }
}

function changeRole(context: RequestContext, from: ReplicationRole['mode'], to: ReplicationRole): Outcome {
  const { node } = context.turn
  if (replicationRole(node)?.mode !== from) return errorOutcome(400, `this cluster is not a performance ${from}`)
  restartFeed(context.turn)
  node.secondaries.clear()
  // A demoted primary's data no longer matches its old position. Deleting the position makes it start from a snapshot.
  putAll(context, [[REPLICATION_ROLE_KEY, to], ...(from === 'primary' ? [[PRIMARY_POSITION_KEY, null] as const] : [])])
  return { kind: 'done', warnings: [] }
}

/**
 * Makes a secondary follow the cluster that has one of the given addresses. Without an address, it follows no cluster.
 */
function updatePrimary(context: RequestContext): Outcome {
  const { node } = context.turn
  const { token, primary_api_addr: api, update_primary_addrs: addresses = [] } = fieldsOf(context.data, PRIMARY_FIELDS)
  const given = api === undefined || api === '' ? addresses : [api, ...addresses]
  if (token !== undefined && token !== '')
    return errorOutcome(400, 'activation tokens are not simulated: give update_primary_addrs')
  // The default addresses are accepted too, because a scenario uses them even on a live cluster.
  const allOf = (id: NodeId): readonly string[] =>
    [addressOf(node, id), defaultAddressOf(id)].flatMap((own) => [own.api, own.cluster])
  const primary = node.others.find(({ nodes }) => nodes.flatMap(allOf).some((address) => given.includes(address)))
  if (primary === undefined && given.length > 0) {
    const known = node.others.flatMap(({ nodes }) => nodes.map((id) => addressOf(node, id).cluster))
    return errorOutcome(400, `no cluster has ${given.join(', ')}: update_primary_addrs can be ${known.join(', ')}`)
  }
  return changeRole(context, 'secondary', { mode: 'secondary', primary: primary?.name ?? null })
}

function readFilter({ turn, data }: RequestContext): Outcome {
  const { id = '' } = fieldsOf(data, FILTER_FIELDS)
  const filter = turn.node.store.get<PathsFilter>(pathsFilterKey(id))
  return filter === undefined ? { kind: 'missing' } : { kind: 'data', data: { mode: filter.mode, paths: filter.paths } }
}

function writeFilter(context: RequestContext): Outcome {
  const { node } = context.turn
  const { id = '', mode = '', paths = [] } = fieldsOf(context.data, FILTER_FIELDS)
  if (replicationRole(node)?.mode !== 'primary') return errorOutcome(400, 'this cluster is not a performance primary')
  if (!node.others.some(({ name }) => name === id)) {
    const names = node.others.map(({ name }) => name)
    return errorOutcome(400, `there is no secondary ${id}: there is ${names.join(', ')}`)
  }
  if (mode !== 'allow' && mode !== 'deny') return errorOutcome(400, 'mode must be "allow" or "deny"')
  put(context, pathsFilterKey(id), { mode, paths: paths.map(sanitizePath) } satisfies PathsFilter)
  return { kind: 'done' }
}

function deleteFilter(context: RequestContext): Outcome {
  const { id = '' } = fieldsOf(context.data, FILTER_FIELDS)
  put(context, pathsFilterKey(id), null)
  return { kind: 'done' }
}
