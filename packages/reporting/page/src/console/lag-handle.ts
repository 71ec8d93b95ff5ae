/** The lag of a link as one number that can be dragged: its median. A distribution is scaled as a whole. */

import {
  activeNode,
  createDistribution,
  DISTRIBUTIONS,
  quantileOf,
  type ClusterStatus,
  type DistributionName,
} from '@fourtwelve/runtime-contract'
import {
  formatDuration,
  isJsonObject,
  micros,
  parseDuration,
  type JsonObject,
  type JsonValue,
  type NodeId,
} from '@fourtwelve/protocol'
import { formatLag } from '../frame/format.ts'

/** Returns the lag of the link from the active node to `node`, or else of any other link to that node. */
export function lagOf({ nodes, links }: ClusterStatus, node: NodeId): JsonValue {
  const own = links.filter(({ link }) => link.endsWith(`->${node}`))
  const link = own.find((each) => each.link === `${activeNode(nodes)}->${node}`) ?? own[0]
  return link?.lag ?? 'raft'
}

/**
 * Returns the median of a lag in milliseconds. Returns null for `raft`, which depends on the writes, and for a trace.
 */
export function medianOf(lag: JsonValue): number | null {
  if (typeof lag === 'string') {
    const value = parseDuration(lag)
    return value === null ? null : value / 1000
  }
  if (!isJsonObject(lag)) return null
  if ('default' in lag) return medianOf(lag['default'] ?? null)
  const dist = distributionIn(lag)
  if (dist === null) return null
  const distribution = createDistribution(
    dist,
    mapTimes(lag, dist, (time) => time),
  )
  return 'error' in distribution ? null : quantileOf(distribution)(0.5) / 1000
}

/** Returns a lag with the median `ms`, in the control API's notation. A lag that cannot be scaled becomes constant. */
export function withMedian(lag: JsonValue, ms: number): JsonValue {
  const median = medianOf(lag)
  const constant = formatDuration(micros(Math.round(ms * 1000)))
  if (!isJsonObject(lag) || median === null || median === 0 || ms === 0) return constant
  if ('default' in lag) return { ...lag, default: withMedian(lag['default'] ?? null, ms) }
  const dist = distributionIn(lag)
  if (dist === null) return constant
  return { ...lag, ...mapTimes(lag, dist, (time) => formatDuration(micros(Math.round((time * ms) / median)))) }
}

function distributionIn(lag: JsonObject): DistributionName | null {
  const names = Object.keys(DISTRIBUTIONS) as readonly DistributionName[]
  return names.find((name) => name === lag['dist'] && name !== 'trace') ?? null
}

function mapTimes(lag: JsonObject, dist: DistributionName, change: (time: number) => JsonValue): JsonObject {
  const parameters: Readonly<Record<string, { readonly kind: string }>> = DISTRIBUTIONS[dist].parameters
  return Object.fromEntries(
    Object.entries(parameters).flatMap(([name, { kind }]) => {
      const value = lag[name]
      if (value === undefined) return []
      return [[name, kind === 'time' && typeof value === 'string' ? change(parseDuration(value) ?? 0) : value]]
    }),
  )
}

/** Formats the median of a lag, such as `60 ms`, or else returns `raft` or `trace`. */
export function lagText(lag: JsonValue): string {
  const median = medianOf(lag)
  return median === null ? (typeof lag === 'string' ? lag : 'trace') : formatLag(median)
}
