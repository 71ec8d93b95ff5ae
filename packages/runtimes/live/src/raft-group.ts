/**
 * Describes one Raft group of a live cluster, with its own nodes, log and terms. With performance replication there are
 * several groups, which share their keys.
 */

import { nodesOfCluster, nodesOfTopology, type Topology } from '@fourtwelve/runtime-contract'
import type { HistoryRecord, NodeId, Term } from '@fourtwelve/protocol'
import { nodeDir } from './setup/cluster-dir.ts'
import { createClusters, FIRST_TERM, NOT_STORED, renumber, type Members, type NewCluster } from './create-cluster.ts'
import type { LiveOptions } from './live-options.ts'
import { decodeKeys } from './machine/real-crypto.ts'
import type { Adoption } from './node/adoptions.ts'
import type { ClusterIdentity, NodeSetup } from './setup/node-setup.ts'
import type { Clock } from './machine/wall-clock.ts'

export interface RaftGroup extends Members {
  readonly identity: ClusterIdentity
  /** The data from the start of the current log, or null if that log was loaded from a data directory. */
  readonly created: NewCluster | null
  /** The first term of the log in `created`. */
  readonly firstTerm: Term
  /** If `startsSealed` is true, the nodes start the log in `created` sealed and without a leader. */
  readonly startsSealed?: boolean
}

function membersOf(topology: Topology): readonly [Members, ...Members[]] {
  const clusters = topology.map((size) => ({ name: size.name, nodes: nodesOfCluster(size) }))
  const [first, ...rest] = clusters.map((own) => ({ ...own, others: clusters.filter((other) => other !== own) }))
  if (first === undefined) throw new Error('a topology must have a cluster')
  return [first, ...rest]
}

/** Returns the groups for the clusters that were found in a data directory. */
export const openGroups = ({ topology }: LiveOptions, identities: readonly ClusterIdentity[]): readonly RaftGroup[] =>
  membersOf(topology).flatMap((members, at) => {
    const identity = identities[at]
    return identity === undefined ? [] : [{ ...members, identity, created: null, firstTerm: FIRST_TERM }]
  })

export function createGroups(options: LiveOptions, clock: Clock): readonly RaftGroup[] {
  const members = membersOf(options.topology)
  const clusters = createClusters(members, options, clock)
  return clusters.flatMap((created, at) => {
    const own = members[at]
    return own === undefined ? [] : [{ ...own, identity: created.identity, created, firstTerm: FIRST_TERM }]
  })
}

/** Returns the group with the identity of a foreign snapshot, and a new log that holds the snapshot's data. */
export function adoptGroup(group: RaftGroup, adoption: Adoption, options: LiveOptions, clock: Clock): RaftGroup {
  const { cluster, clusterName, keys, pairs } = adoption
  const identity = { ...group.identity, cluster, clusterName, keys: decodeKeys(keys) }
  const previous = { ...(group.created ?? NOT_STORED), identity }
  const created = renumber(group, options, previous, FIRST_TERM, pairs, null, clock)
  const records = appendResignation(created.records)
  return { ...group, identity, created: { ...created, records }, firstTerm: FIRST_TERM, startsSealed: true }
}

/** The records of a new log name its first node as the leader. That leadership ends if the node starts sealed. */
function appendResignation(records: readonly HistoryRecord[]): readonly HistoryRecord[] {
  const applied = records.find((record) => record.kind === 'apply')
  if (applied === undefined) throw new Error('a new log must be applied by its first node')
  const { t, node, index, chain } = applied
  return [...records, { kind: 'resign', t, node, term: FIRST_TERM, index, chain }]
}

/** Returns the part of a node's setup that follows from its group and the options. */
export function groupSetup(
  id: NodeId,
  { nodes, others, identity, created, firstTerm, startsSealed }: RaftGroup,
  options: LiveOptions,
): Omit<NodeSetup, 'startedAt' | 'awaitsStart' | 'isClusterStart' | 'sharedClock' | 'runningTime' | 'pauseTimes'> {
  const [first = id] = nodes
  return {
    id,
    nodes,
    others,
    active: startsSealed === true ? null : first,
    firstRequest: (nodesOfTopology(options.topology).indexOf(id) + 1) * REQUESTS_PER_NODE,
    term: firstTerm,
    config: options.config,
    addresses: options.addresses ?? {},
    identity,
    folder: options.folder === null ? null : nodeDir(options.folder, id),
    storage: options.storage,
    lag: options.lag,
    seed: options.seed,
    auditDirectory: options.auditDirectory,
    allowsRemoteKeys: options.allowsRemoteKeys,
    checkpointEvery: options.checkpointEvery ?? null,
    bootstrapRow: created?.row ?? null,
    recording: options.recording,
    sharedState: options.sharedStates?.get(id),
  }
}

/** Each node has its own range of request ids, above those of scenarios. */
const REQUESTS_PER_NODE = 2 ** 40
