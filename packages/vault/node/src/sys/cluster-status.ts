/**
 * What the active node knows of the cluster's nodes: `sys/ha-status`, `sys/storage/raft` and `sys/step-down`
 * (docs/vault/failover.md#step-down).
 * Invariant: a node notices a broken connection at once, so a connected one was in contact just now.
 */

import {
  micros,
  seconds,
  wholeSeconds,
  type JsonObject,
  type Micros,
  type NodeId,
  type WalIndex,
} from '@fourtwelve/protocol'
import { goDuration, rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { NO_GAUGES } from '../messages/gauges.ts'
import type { Outcome } from '../messages/outcome.ts'
import { addressOf, type NodeState } from '../state/node-state.ts'
import { bareVersion, isEnterprise } from '../state/version.ts'

export const CLUSTER_STATUS_PATHS: readonly PathSpec[] = [
  {
    path: 'ha-status',
    forwardsUnchecked: true,
    inject: true,
    operations: { read: { on: 'any', handle: readHaStatus } },
  },
  { path: 'storage/raft/configuration', operations: { read: { on: 'any', handle: onRaft(readConfiguration) } } },
  {
    path: 'storage/raft/autopilot/state',
    forwardsUnchecked: true,
    operations: { read: { on: 'any', handle: onRaft(readAutopilot) } },
  },
  {
    path: 'step-down',
    sudo: true,
    forwardsUnchecked: true,
    skipsCommitWait: true,
    operations: { write: { on: 'any', handle: stepDown } },
  },
]

/** Vault omits a node after three missed echoes, one every five seconds. */
const OMITTED_AFTER = seconds(15)

function readHaStatus({ turn }: RequestContext): Outcome {
  const { node, now } = turn
  const nodes = knownNodes(node, now)
    .filter(({ lastContact }) => now - lastContact < OMITTED_AFTER)
    .map((known) => ({ ...known, address: addressOf(node, known.id) }))
    .toSorted((a, b) => (a.address.api < b.address.api ? -1 : 1))
    .map(({ id, lastContact, address }): JsonObject => ({
      hostname: id,
      api_address: address.api,
      cluster_address: address.cluster,
      active_node: id === node.id,
      last_echo: id === node.id ? null : rfc3339Nano(node.echo.standbys.get(id)?.at ?? lastContact),
      ...gaugesFrom(node, id),
      version: bareVersion(node.config),
      ...(node.config.switches.storage === 'raft' ? { upgrade_version: bareVersion(node.config) } : {}),
    }))
  return { kind: 'data', data: { nodes } }
}

function gaugesFrom(node: NodeState, id: NodeId): JsonObject {
  const { echo_duration_ms, clock_skew_ms, replication_primary_canary_age_ms } =
    node.echo.standbys.get(id)?.gauges ?? NO_GAUGES
  return { echo_duration_ms, clock_skew_ms, replication_primary_canary_age_ms }
}

/** Makes a handler return 400 with Consul storage, which has no Raft cluster. */
export function onRaft(handle: (context: RequestContext) => Outcome): (context: RequestContext) => Outcome {
  return (context) =>
    context.turn.node.config.switches.storage === 'raft'
      ? handle(context)
      : errorOutcome(400, 'raft storage is not in use')
}

/** Raft names a node by host and port of its cluster address. */
const raftAddressOf = (node: NodeState, id: NodeId): string => addressOf(node, id).cluster.replace(/^[a-z]+:\/\//, '')

function readConfiguration({ turn }: RequestContext): Outcome {
  const { node } = turn
  const servers = node.raft.voters.map((id) => ({
    node_id: id,
    address: raftAddressOf(node, id),
    leader: id === node.active,
    protocol_version: '3',
    voter: true,
  }))
  return { kind: 'data', data: { config: { index: 0, servers } } }
}

function readAutopilot({ turn }: RequestContext): Outcome {
  const { node, now } = turn
  const nodes = knownNodes(node, now)
  const servers = nodes.map(({ id, lastContact, lastIndex, healthy, stableSince }): [string, JsonObject] => [
    id,
    {
      id,
      name: id,
      address: raftAddressOf(node, id),
      node_status: 'alive',
      node_type: 'voter',
      last_contact: goDuration(wholeSeconds(micros(now - lastContact))),
      last_term: node.raft.term,
      last_index: lastIndex,
      healthy,
      stable_since: rfc3339Nano(stableSince),
      status: id === node.id ? 'leader' : 'voter',
      version: bareVersion(node.config),
      ...(isEnterprise(node.config) ? { upgrade_version: bareVersion(node.config) } : {}),
    },
  ])
  const data: JsonObject = {
    healthy: nodes.every(({ healthy }) => healthy),
    failure_tolerance: failureTolerance(nodes),
    leader: node.id,
    voters: node.raft.voters,
    servers: Object.fromEntries(servers),
    ...(isEnterprise(node.config) ? { optimistic_failure_tolerance: failureTolerance(nodes) } : {}),
  }
  return { kind: 'data', data }
}

/**
 * Makes the node step down after the current event. A cluster of one node keeps its leader
 * (docs/vault/failover.md#election).
 */
function stepDown({ turn }: RequestContext): Outcome {
  turn.node.stepsDown = true
  return { kind: 'done' }
}

interface KnownNode {
  readonly id: NodeId
  /** The last entry that the node is known to have persisted. */
  readonly lastIndex: WalIndex
  readonly lastContact: Micros
  /** Whether the node is within autopilot's thresholds for last contact and trailing logs. */
  readonly healthy: boolean
  /** When the connection to the node was last made or lost, or else when this node became active. */
  readonly stableSince: Micros
}

/** Autopilot's defaults. */
const LAST_CONTACT_THRESHOLD = seconds(10)
const MAX_TRAILING_LOGS = 1000

/** Call this only on the active node, because no other node tracks the progress of its peers. */
export function knownNodes(node: NodeState, now: Micros): readonly KnownNode[] {
  const began = node.activeSince ?? now
  return node.raft.voters.map((id): KnownNode => {
    const peer = node.raft.peers.get(id)
    if (peer === undefined)
      return { id, lastIndex: node.raft.log.lastIndex, lastContact: now, healthy: true, stableSince: began }
    const changed = peer.connectionChangedAt === null ? began : micros(peer.connectionChangedAt + node.clockSkew)
    const lastContact = peer.isConnected ? now : changed
    const isNear = node.raft.log.lastIndex - peer.matchIndex <= MAX_TRAILING_LOGS
    const healthy = isNear && now - lastContact <= LAST_CONTACT_THRESHOLD
    return { id, lastIndex: peer.matchIndex, lastContact, healthy, stableSince: changed }
  })
}

/** How many healthy nodes may fail before there is no quorum. */
export const failureTolerance = (nodes: readonly KnownNode[]): number =>
  Math.max(0, nodes.filter(({ healthy }) => healthy).length - (Math.floor(nodes.length / 2) + 1))
