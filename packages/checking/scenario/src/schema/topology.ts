/** The `topology` of a scenario: one cluster with its standbys, or several with performance replication. */

import { oneCluster, type ClusterSize, type Topology } from '@fourtwelve/runtime-contract'
import { clusterName, isMapping } from '@fourtwelve/protocol'
import { z } from 'zod'
import { NODE_ROLES } from '../model/scenario.ts'
import { addIssue, strictObject } from './strict-object.ts'

/** With its active node, a cluster has at most 16 nodes. */
export const STANDBYS_MAX = 15
const CLUSTERS_MAX = 4
const DEFAULT_STANDBYS = 1

export const DEFAULT_TOPOLOGY: Topology = oneCluster(DEFAULT_STANDBYS)

/** A cluster's name must not look like a node's, because `n1->n2` has to mean a link between nodes. */
export const CLUSTER_PATTERN = '(?!n\\d)[a-z][a-z0-9-]{0,31}'
const CLUSTER_RULE = new RegExp(`^${CLUSTER_PATTERN}$`)

const isClusterName = (text: string): boolean => CLUSTER_RULE.test(text) && !NODE_ROLES.some((role) => role === text)

const clusterKey: z.ZodType<string, string> = z
  .string()
  .meta({ pattern: `^${CLUSTER_PATTERN}$` })
  .superRefine((text, zod) => {
    if (!isClusterName(text))
      addIssue(zod, text, 'must be a name such as east, in lower case, and not that of a node or a role')
  })

const standbys = z.int().min(0).max(STANDBYS_MAX).optional()

export const topology: z.ZodType<Topology> = strictObject({
  standbys: standbys.describe('Performance standbys n1, n2, ... Default 1.'),
  clusters: z
    .record(clusterKey, strictObject({ standbys: standbys.describe('Performance standbys. Default 1.') }))
    .optional()
    .describe(
      'Clusters with performance replication, the primary first: {east: {standbys: 1}, west: {standbys: 1}}. Their nodes are east/n0, east/n1, west/n0, ...',
    ),
}).transform((raw, zod): Topology => {
  const { clusters } = raw
  if (clusters === undefined) return oneCluster(raw.standbys ?? DEFAULT_STANDBYS)
  if (raw.standbys !== undefined)
    return addIssue(zod, raw, '`standbys` and `clusters` exclude each other: write `standbys` in each cluster')
  const [first, second, ...others] = sizesOf(clusters, (size) => size.standbys ?? DEFAULT_STANDBYS)
  if (first === undefined || second === undefined)
    return addIssue(zod, raw, '`clusters` needs a primary and a secondary: for one cluster, use `standbys`')
  const count = Object.keys(clusters).length
  return count > CLUSTERS_MAX
    ? addIssue(zod, raw, `\`clusters\` must have at most ${CLUSTERS_MAX} clusters, not ${count}`)
    : [first, second, ...others]
})

const sizesOf = <T>(clusters: Readonly<Record<string, T>>, sizeOf: (value: T) => number): ClusterSize[] =>
  Object.entries(clusters).map(([name, value]) => ({ name: clusterName(name), standbys: sizeOf(value) }))

/**
 * Reads the topology before validation. An invalid number counts as the maximum, so that it causes no further errors
 * about nodes.
 */
export function topologyIn(value: unknown): Topology {
  if (!isMapping(value)) return DEFAULT_TOPOLOGY
  const { clusters } = value
  const [first, ...others] = isMapping(clusters) ? sizesOf(clusters, (size) => standbysIn(size, DEFAULT_STANDBYS)) : []
  return first === undefined ? oneCluster(standbysIn(value, DEFAULT_STANDBYS)) : [first, ...others]
}

export function standbysIn(value: unknown, fallback: number): number {
  const count = isMapping(value) ? (value['standbys'] ?? fallback) : fallback
  return typeof count === 'number' && Number.isInteger(count) && count >= 0 && count <= STANDBYS_MAX
    ? count
    : STANDBYS_MAX
}
