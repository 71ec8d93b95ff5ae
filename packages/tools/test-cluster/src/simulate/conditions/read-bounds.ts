/** Validates the bounds of `anyConditions`. */

import { nodesOfCluster } from '@fourtwelve/runtime-contract'
import { clusterLink, linkId, MICROS_PER_MS, nodeId } from '@fourtwelve/protocol'
import {
  DEFAULT_RANGE,
  normalizeFaultName,
  parseTimeRange,
  SERVE_CLUSTERS_MAX,
  serveTopology,
  STANDBYS_MAX,
} from '@fourtwelve/scenario'
import { oneOfText, unknownKeys } from '../../cluster/validation.ts'
import { PLANNED_FAULTS, type Bounds, type PlannedFaultName } from './conditions.ts'

/** A range of durations in whole milliseconds. */
export interface Range {
  readonly min: number
  readonly max: number
}

export interface Space {
  readonly lag: Range
  readonly outage: Range
  readonly healthCheck: Range
  readonly faults: readonly PlannedFaultName[]
  /** Faults are drawn for this many of the program's first requests. */
  readonly requests: number
  /** With `requests: 'all'`, faults are also drawn for kinds of requests, and for later requests. */
  readonly reachesAll: boolean
  /** The nodes of the first cluster that are standbys when a run starts. */
  readonly standbys: readonly string[]
  /** The replication links to all standbys and all secondary clusters. */
  readonly links: readonly string[]
  /**
   * The size of the cluster, if the user gave one. It is copied into the generated conditions, because `simulate` needs
   * it too.
   */
  readonly size: Pick<Bounds, 'standbys' | 'clusters'>
}

const KEYS: readonly (keyof Bounds)[] = ['lag', 'faults', 'outage', 'healthCheck', 'requests', 'standbys', 'clusters']
const DEFAULT_HEALTH_CHECK = '0s..2s'
/** With `requests: 'all'`, this many of the first requests also get faults by their number. */
const EARLY_REQUESTS = 10
export const REQUESTS_MAX = 1_000_000

/** Validates the bounds and fills in the defaults. Throws an Error with one line for each invalid bound. */
export function readBounds(bounds: Bounds): Space {
  if (typeof bounds !== 'object' || bounds === null || Array.isArray(bounds))
    throw new Error(`anyConditions: the bounds must be an object, such as { lag: '${DEFAULT_RANGE}' }`)
  const problems = unknownKeys(bounds, KEYS).map((text) => `${text}. Options of the cluster go to simulate.`)
  const readCount = (key: 'requests' | 'standbys' | 'clusters', usual: number, max: number): number => {
    const count = bounds[key] ?? usual
    if (typeof count === 'number' && Number.isInteger(count) && count >= 1 && count <= max) return count
    problems.push(`${key}: must be an integer from 1 to ${max}${key === 'requests' ? ", or 'all'" : ''}`)
    return usual
  }
  const readRange = (key: 'lag' | 'outage' | 'healthCheck', usual = DEFAULT_RANGE): Range => {
    const range = parseTimeRange(bounds[key] ?? usual)
    if (typeof range !== 'string') return { min: range.min / MICROS_PER_MS, max: range.max / MICROS_PER_MS }
    problems.push(`${key}: ${range}`)
    return { min: 0, max: 0 }
  }
  const [lag, outage] = [readRange('lag'), readRange('outage')]
  const healthCheck = readRange('healthCheck', DEFAULT_HEALTH_CHECK)
  const reachesAll = (bounds.requests ?? 'all') === 'all'
  const requests = reachesAll ? EARLY_REQUESTS : readCount('requests', EARLY_REQUESTS, REQUESTS_MAX)
  const standbys = readCount('standbys', 2, STANDBYS_MAX)
  const clusters = readCount('clusters', 1, SERVE_CLUSTERS_MAX)
  const faults = bounds.faults ?? []
  if (!Array.isArray(bounds.faults ?? [])) problems.push(`faults: must be a list, such as ['step-down', 'crash']`)
  else
    for (const fault of faults)
      if (!PLANNED_FAULTS.includes(normalizeFaultName(fault)))
        problems.push(`faults: "${fault}" ${oneOfText(fault, PLANNED_FAULTS)}`)
  if (problems.length > 0) throw new Error(problems.map((problem) => `anyConditions: ${problem}`).join('\n'))

  const topology = serveTopology(clusters, standbys)
  const [primary, ...secondaries] = topology
  const inner = topology.flatMap((size) =>
    nodesOfCluster(size)
      .slice(1)
      .map((node) => linkId(nodeId(0, size.name), node)),
  )
  return {
    lag,
    outage,
    healthCheck,
    faults: faults.map(normalizeFaultName),
    requests,
    reachesAll,
    standbys: nodesOfCluster(primary).slice(1),
    links: [...inner, ...secondaries.map(({ name }) => clusterLink(primary.name, name))],
    size: {
      ...(bounds.standbys === undefined ? {} : { standbys }),
      ...(bounds.clusters === undefined ? {} : { clusters }),
    },
  }
}
