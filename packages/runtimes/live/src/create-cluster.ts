/**
 * Creates new clusters: their keys, their first log entries, and the history records of those entries. It also starts a
 * new log for an existing cluster, after a promotion or a restore.
 */

import {
  DIGEST_START,
  entryRecord,
  mixNumber,
  NO_INDEX,
  randomUuid,
  term,
  type ClusterId,
  type Epoch,
  type HistoryRecord,
  type Micros,
  type NodeId,
  type ServedReply,
  type ServerConfig,
  type Term,
  type SetupRequest,
  type WalEntry,
} from '@fourtwelve/protocol'
import {
  epochIn,
  bootstrapCluster,
  bootstrapSecondary,
  renumberLog,
  type Bootstrap,
  type OtherCluster,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { dialectField } from './setup/cluster-dir.ts'
import type { ClusterIdentity } from './setup/node-setup.ts'
import { createRealCrypto, generateKeys } from './machine/real-crypto.ts'
import { packRow, unpackPairs } from './storage/rows.ts'
import type { Clock } from './machine/wall-clock.ts'

export const FIRST_TERM: Term = term(1)

export interface NewCluster {
  readonly identity: ClusterIdentity
  /**
   * The root token is null if the cluster started uninitialized, or was loaded from a data directory, which stores only
   * the token's hash.
   */
  readonly rootToken: string | null
  /**
   * The unseal key is null if the cluster started uninitialized, or was loaded from a data directory, where the key may
   * have been replaced.
   */
  readonly unsealKey: string | null
  /** The entries that every node has at the start. */
  readonly row: Uint8Array
  readonly given: readonly ServedReply[]
  readonly records: readonly HistoryRecord[]
}

export interface NewClusterOptions {
  readonly config: ServerConfig
  readonly rootToken: string | null
  readonly given: readonly SetupRequest[]
}

/** The nodes of a cluster, and the clusters that it replicates with. */
export interface Members extends OtherCluster {
  readonly others: readonly OtherCluster[]
}

/** Creates a primary cluster and its performance secondaries, which share its keys and accept the same root token. */
export function createClusters(
  [first, ...secondaries]: readonly [Members, ...Members[]],
  { config, rootToken, given }: NewClusterOptions,
  clock: Clock,
): readonly NewCluster[] {
  const keys = generateKeys()
  // A JWKS or discovery URL in the `given` requests is not checked, because its server may start later. The first login
  // fetches the keys.
  const crypto = { ...createRealCrypto(keys), findFetchedKeys: () => undefined }
  const optionsOf = ({ others }: Members): BootstrapOptions => {
    const cluster = randomUuid(crypto) as ClusterId
    return {
      cluster,
      clusterName: `vault-cluster-${cluster.slice(0, 8)}`,
      catalog: CATALOG,
      term: FIRST_TERM,
      config,
      others,
    }
  }
  const newCluster = (
    { nodes }: Members,
    { cluster, clusterName }: BootstrapOptions,
    { entries, replies, ...secrets }: Bootstrap,
  ): NewCluster => ({
    identity: { cluster, clusterName, keys, ...dialectField(config.dialect) },
    rootToken: config.starts_uninitialized ? null : secrets.rootToken,
    unsealKey: config.starts_uninitialized ? null : secrets.unsealKey,
    row: packRow(entries).bytes,
    given: replies,
    records: bootstrapRecords(entries, nodes, clock()),
  })

  const own = optionsOf(first)
  const primary = bootstrapCluster(own, rootToken, given, clock(), crypto)
  const source = { primary: first.name, cluster: own.cluster, entries: primary.entries }
  return [
    newCluster(first, own, primary),
    ...secondaries.map((each) => {
      const options = optionsOf(each)
      const copy = { ...source, secondary: each.name }
      return newCluster(each, options, bootstrapSecondary(options, copy, primary.rootToken, clock(), crypto))
    }),
  ]
}
type BootstrapOptions = Parameters<typeof bootstrapCluster>[0]

/** The placeholders for the fields that cannot be recovered from a data directory. */
export const NOT_STORED: Omit<NewCluster, 'identity' | 'row' | 'records'> = {
  rootToken: null,
  unsealKey: null,
  given: [],
}

/** Returns the same cluster with a new log, which starts from `snapshot` in the term `next`. */
export function renumber(
  { nodes, others }: Members,
  { config }: NewClusterOptions,
  previous: Omit<NewCluster, 'row' | 'records'>,
  next: Term,
  snapshot: Uint8Array,
  epoch: Epoch | null,
  clock: Clock,
): NewCluster {
  const { cluster, clusterName, keys } = previous.identity
  const now = clock()
  const options = { cluster, clusterName, catalog: CATALOG, term: next, config, others }
  const entries = renumberLog(options, unpackPairs(snapshot), epoch, now, createRealCrypto(keys))
  return { ...previous, row: packRow(entries).bytes, records: bootstrapRecords(entries, nodes, now) }
}

/**
 * Returns the history records that say that the first node wrote and committed these entries, and that every node
 * applied them.
 */
function bootstrapRecords(entries: readonly WalEntry[], nodes: readonly NodeId[], t: Micros): readonly HistoryRecord[] {
  const [active] = nodes
  if (active === undefined) throw new Error('a cluster must have a node')
  const index = entries.at(-1)?.index ?? NO_INDEX
  const chain = entries.reduce((before, { digest }) => mixNumber(before, digest), DIGEST_START)
  return [
    ...entries.map((entry) => entryRecord(t, active, entry)),
    { kind: 'commit', t, node: active, index },
    ...nodes.map((node): HistoryRecord => ({ kind: 'apply', t, node, from: NO_INDEX, index, chain })),
  ]
}

export const snapshotEpoch = (snapshot: Uint8Array): Epoch => epochIn(unpackPairs(snapshot))
