/**
 * `sys/metrics`: the gauges of this node under Vault's names, as JSON or as Prometheus text
 * (docs/vault/system.md#metrics).
 *
 * Invariant: the path needs a token and is never forwarded. Only the active node counts tokens, leases and entities,
 * which it does for each request.
 */

import { micros, MICROS_PER_SECOND, wholeSeconds, type Micros } from '@fourtwelve/protocol'
import { goQuote, goTime } from '@fourtwelve/vault-sdk/formats'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { allMounts, isAuthMount } from '../mounts/mount.ts'
import { allNamespaces } from '../namespaces/namespace.ts'
import type { Entity } from '../records/entity.ts'
import { replicationRole } from '../records/replication-role.ts'
import type { TokenEntry } from '../records/token-entry.ts'
import { effectiveRole } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { isEnterprise } from '../state/version.ts'
import { ENTITY_PREFIX, LEASE_PREFIX, TOKEN_PREFIX } from '../storage/keys.ts'
import { failureTolerance, knownNodes } from './cluster-status.ts'

export const METRICS: PathSpec = {
  path: 'metrics',
  neverForward: true,
  operations: { read: { on: 'any', handle: read } },
}

/** The length of a metrics interval in seconds. The JSON format reports the start of the current interval. */
const INTERVAL = 10

function read({ turn, data, request }: RequestContext): Outcome {
  const { node, now } = turn
  const named = Array.isArray(data['format']) ? data['format'][0] : (data['format'] ?? '')
  const format = named === '' && request.http.acceptsPrometheus === true ? 'prometheus' : named
  switch (format) {
    case 'prometheus':
      return { kind: 'text', status: 200, type: PROMETHEUS_TYPE, text: prometheusText(gaugesOf(node, now)) }
    case '': {
      const Gauges = gaugesOf(node, now).map(({ name, value, labels }) => ({
        Name: name,
        Value: value,
        Labels: labels,
      }))
      const body = { Timestamp: goTime(intervalBegin(now)), Gauges, Points: [], Counters: [], Samples: [] }
      return { kind: 'plain', status: 200, body }
    }
    default:
      return {
        kind: 'text',
        status: 400,
        type: 'text/plain',
        text: `metric response format ${goQuote(String(format))} unknown`,
      }
  }
}

const intervalBegin = (now: Micros): Micros =>
  micros((wholeSeconds(now) - (wholeSeconds(now) % INTERVAL)) * MICROS_PER_SECOND)

const PROMETHEUS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** Version 0.0.4 of the format, as Go's library writes it. `gauges` are sorted by name. */
export function prometheusText(gauges: readonly Gauge[]): string {
  const lines: string[] = []
  let last = ''
  for (const { name, value, labels } of gauges) {
    const written = name.replaceAll(/[^a-zA-Z0-9_]/g, '_')
    if (written !== last) lines.push(`# HELP ${written} ${written}`, `# TYPE ${written} gauge`)
    last = written
    lines.push(`${written}${labelText(labels)} ${value}`)
  }
  return lines.map((line) => `${line}\n`).join('')
}

function labelText(labels: Gauge['labels']): string {
  const pairs = Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return pairs.length === 0 ? '' : `{${pairs.map(([name, value]) => `${name}="${escaped(value)}"`).join(',')}}`
}

const escaped = (value: string): string =>
  value
    .replaceAll('\\', String.raw`\\`)
    .replaceAll('"', String.raw`\"`)
    .replaceAll('\n', String.raw`\n`)

interface Gauge {
  readonly name: string
  readonly value: number
  readonly labels: Readonly<Record<string, string>>
}

function gaugesOf(node: NodeState, now: Micros): readonly Gauge[] {
  const isActive = effectiveRole(node) === 'active'
  const rows = [
    ...coreRows(node),
    ...replicationRows(node),
    ...raftRows(node),
    ...(isActive ? [...autopilotRows(node, now), ...storedGauges(node)] : []),
  ]
  return rows
    .map(([name, value, labels]): Gauge => ({ name, value, labels: { cluster: node.clusterName, ...labels } }))
    .toSorted((a, b) => compare(a.name, b.name) || compare(JSON.stringify(a.labels), JSON.stringify(b.labels)))
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
const flag = (is: boolean): number => (is ? 1 : 0)

function coreRows(node: NodeState): readonly GaugeRow[] {
  const role = effectiveRole(node)
  const mode = replicationRole(node)?.mode
  const { calls, commits, applies } = node.waiting
  return [
    ['vault.core.active', flag(role === 'active')],
    ['vault.core.performance_standby', flag(role === 'performance-standby')],
    // The value is always 1, because a sealed node rejects this request.
    ['vault.core.unsealed', 1],
    // This request, and those that wait for the active node, a commit or an apply.
    ['vault.core.in_flight_requests', 1 + calls.size + commits.length + applies.length],
    ['vault.core.replication.performance.primary', flag(mode === 'primary')],
    ['vault.core.replication.performance.secondary', flag(mode === 'secondary')],
    // No cluster here has a DR secondary, and one that acts as a DR secondary rejects this request.
    ['vault.core.replication.dr.primary', 0],
    ['vault.core.replication.dr.secondary', 0],
  ]
}

/** A standby's lag is the active node's `last_wal` minus the standby's `last_remote_wal`. */
function replicationRows(node: NodeState): readonly GaugeRow[] {
  if (!isEnterprise(node.config)) return []
  switch (effectiveRole(node)) {
    case 'active':
      return [['vault.replication.wal.last_wal', node.raft.log.lastIndex]]
    case 'performance-standby':
      return [['vault.replication.fsm.last_remote_wal', node.localIndex]]
    case 'standby':
      return []
  }
}

function raftRows({ id, config, raft }: NodeState): readonly GaugeRow[] {
  if (config.switches.storage !== 'raft') return []
  const labels = { peer_id: id }
  const ready = Math.min(raft.log.committed, raft.log.persisted)
  return [
    ['vault.raft_storage.stats.term', raft.term, labels],
    ['vault.raft_storage.stats.commit_index', raft.log.committed, labels],
    ['vault.raft_storage.stats.applied_index', raft.log.applied, labels],
    ['vault.raft_storage.stats.fsm_pending', Math.max(0, ready - raft.log.applied), labels],
  ]
}

function autopilotRows(node: NodeState, now: Micros): readonly GaugeRow[] {
  if (node.config.switches.storage !== 'raft') return []
  const nodes = knownNodes(node, now)
  return [
    ['vault.raft.peers', nodes.length],
    ['vault.autopilot.healthy', flag(nodes.every(({ healthy }) => healthy))],
    ['vault.autopilot.failure_tolerance', failureTolerance(nodes)],
    ...nodes.map(({ id, healthy }): GaugeRow => ['vault.autopilot.node.healthy', flag(healthy), { node_id: id }]),
  ]
}

type GaugeRow = readonly [name: string, value: number, labels?: Readonly<Record<string, string>>]

interface Counts {
  tokens: number
  entities: number
  readonly byPolicy: Map<string, number>
  readonly byMethod: Map<string, number>
}

function countByNamespace(node: NodeState): ReadonlyMap<string, Counts> {
  const methods = allMounts(node).filter(isAuthMount)
  const paths = ['', ...allNamespaces(node).map(({ path }) => path)]
  const all = new Map(
    paths.map((path): [string, Counts] => [path, { tokens: 0, entities: 0, byPolicy: new Map(), byMethod: new Map() }]),
  )
  for (const { value } of node.store.itemsUnder<TokenEntry>(TOKEN_PREFIX)) {
    // A token's namespace or auth method may be gone already, while the token still waits to be revoked.
    const counts = all.get(value.namespace)
    if (counts === undefined) continue
    counts.tokens += 1
    for (const policy of value.policies) addOne(counts.byPolicy, policy)
    const method = methods.find((mount) => value.path.startsWith(mount.path))
    if (method !== undefined) addOne(counts.byMethod, method.type)
  }
  for (const { value } of node.store.itemsUnder<Entity>(ENTITY_PREFIX)) {
    const counts = all.get(value.namespace)
    if (counts !== undefined) counts.entities += 1
  }
  return all
}

function storedGauges(node: NodeState): readonly GaugeRow[] {
  let leases = 0
  for (const _lease of node.store.itemsUnder(LEASE_PREFIX)) leases += 1
  const ofNamespaces = [...countByNamespace(node)].flatMap(([path, counts]): readonly GaugeRow[] => {
    const namespace = path === '' ? 'root' : path.slice(0, -1)
    return [
      ['vault.token.count', counts.tokens, { namespace }],
      ...[...counts.byPolicy].map(([policy, count]): GaugeRow => [
        'vault.token.count.by_policy',
        count,
        { namespace, policy },
      ]),
      ...[...counts.byMethod].map(([auth_method, count]): GaugeRow => [
        'vault.token.count.by_auth',
        count,
        { namespace, auth_method },
      ]),
      ['vault.identity.entity.count', counts.entities, { namespace }],
    ]
  })
  return [['vault.expire.num_leases', leases], ...ofNamespaces]
}

const addOne = (counts: Map<string, number>, name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1)
