/** Builds the topology of `serve` and `simulate`, which take only the numbers of clusters and standbys. */

import { oneCluster, type Topology } from '@fourtwelve/runtime-contract'
import { clusterName } from '@fourtwelve/protocol'

/** The default gives three nodes, the smallest cluster that survives the loss of one. */
export const DEFAULT_SERVE_STANDBYS = 2
/**
 * The names that `serve` gives to several clusters. The first is the primary, and the others are its performance
 * secondaries.
 */
export const CLUSTER_NAMES = ['east', 'west', 'north', 'south'] as const
export const SERVE_CLUSTERS_MAX: number = CLUSTER_NAMES.length

export function serveTopology(clusters: number, standbys: number): Topology {
  const [first, ...others] = CLUSTER_NAMES.slice(0, clusters).map((name) => ({ name: clusterName(name), standbys }))
  return first === undefined || others.length === 0 ? oneCluster(standbys) : [first, ...others]
}
