/**
 * Describes one Raft group of a live cluster, with its own nodes, log and terms. With performance replication there are
 * several groups, which share their keys.
 */

import { nodesOfCluster, nodesOfTopology, type Topology } from '@fourtwelve/runtime-contract'
import { epoch, micros, term, type Epoch, type HistoryRecord, type NodeId, type Term } from '@fourtwelve/protocol'
import { nodeDir } from './setup/cluster-dir.ts'
import {
  createClusters,
  FIRST_TERM,
  NOT_STORED,
  renumber,
  snapshotEpoch,
  type Members,
  type NewCluster,
} from './create-cluster.ts'
import type { LiveOptions } from './live-options.ts'
import { decodeKeys } from './machine/real-crypto.ts'
import type { Adoption } from './node/adoptions.ts'
import type { Replacement } from './replacement-errors.ts'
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

/** Holds a group after a restore or promotion, and the history records that announce its new log. */
export interface NewLog {
  readonly group: RaftGroup
  readonly records: readonly HistoryRecord[]
}

/** `pairs` is the data of the new log. `epoch` and `term` are the last ones of the old log. */
interface LogSource {
  readonly reason: Replacement
  readonly pairs: Uint8Array
  readonly epoch: Epoch
  readonly term: Term
}

/** Returns the Raft group with a new log, and with the same keys for signing and encrypting tokens. */
export function renumberGroup(group: RaftGroup, source: LogSource, options: LiveOptions, clock: Clock): NewLog {
  const { reason, pairs } = source
  const isIncremented = reason === 'promote' || options.config.switches.epoch_on_restore === 'incremented'
  const newEpoch = isIncremented ? epoch(source.epoch + 1) : null
  const firstTerm = term(source.term + 1)
  const previous = { ...(group.created ?? NOT_STORED), identity: group.identity }
  const created = renumber(group, options, previous, firstTerm, pairs, newEpoch, clock)
  const [{ t } = { t: clock() }] = created.records
  return {
    group: { ...group, created, firstTerm, startsSealed: false },
    records: [{ kind: 'renumber', t, reason, epoch: newEpoch ?? snapshotEpoch(pairs) }, ...created.records],
  }
}

/** Returns the group with the identity of a foreign snapshot, and a new log that holds the snapshot's data. */
export function adoptGroup(group: RaftGroup, adoption: Adoption, options: LiveOptions, clock: Clock): NewLog {
  // The record `renumber` is earlier than the new log, so the history of the new cluster does not have it.
  const t = micros(clock() - 1)
  const { cluster, clusterName, keys, pairs } = adoption
  const identity = { ...group.identity, cluster, clusterName, keys: decodeKeys(keys) }
  const previous = { ...(group.created ?? NOT_STORED), identity }
  const created = renumber(group, options, previous, FIRST_TERM, pairs, null, clock)
  const records = appendResignation(created.records)
  return {
    group: { ...group, identity, created: { ...created, records }, firstTerm: FIRST_TERM, startsSealed: true },
    records: [{ kind: 'renumber', t, reason: 'restore', epoch: snapshotEpoch(pairs) }],
  }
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
): Omit<NodeSetup, 'awaitsStart' | 'isClusterStart' | 'sharedClock' | 'runningTime' | 'pauseTimes'> {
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
    forwardingDelay: options.forwardingDelay,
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
