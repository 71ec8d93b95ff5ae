/**
 * Simulates a peak of the writes to a secret of which a job reads a saved version. KV keeps only `max_versions`
 * versions, so the job fails if enough writes happen to come before its read. A random sample rarely has such a peak.
 */

import { micros, MICROS_PER_SECOND, sum, sumBy, type Micros } from '@fourtwelve/protocol'
import {
  findFirstWriter,
  findJobRate,
  namesUsedBy,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'
import { findSharedReads } from './dependencies.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { selectClients } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import { limitJobs } from './own-rates.ts'
import { SEARCHED_LAG_MAX } from './search-lags.ts'

/** At most this share of the jobs would see more writes than a peak has. */
const SHARE_ABOVE_PEAK = 1e-4
/** A higher mean number of writes gets the same ratio of peak to mean as this one, which overestimates its peak. */
const MEAN_MAX = 500
/** A run keeps the rate of the peak for this many windows. A window is the time for which a job needs its version. */
const WINDOWS = { min: 3, max: 30 }

/** The request `reader.flow[at]` reads a saved version of a secret, and the jobs of `writers` cause random writes. */
interface VersionRead {
  readonly reader: ClientLoad
  readonly at: number
  readonly writers: readonly ClientLoad[]
}

/**
 * Returns whether a peak of writes removes a version before a job has read it. `run` must apply `lag`. Failures count
 * only if they go away when the job reads the current version instead, because a peak can also exceed a quota.
 */
export async function losesVersion(scenario: Scenario, lag: Micros, run: RunWorkload): Promise<boolean> {
  for (const read of listVersionReads(scenario)) {
    const peak = planPeak(scenario, read, lag)
    const countFailed = async (jobs: Scenario): Promise<number> =>
      selectClients(await run(jobs), [read.reader.name]).failed
    const failed = await countFailed(peak)
    if (failed > 0 && failed > (await countFailed(readCurrentVersions(peak)))) return true
  }
  return false
}

const listVersionReads = (scenario: Scenario): readonly VersionRead[] =>
  scenario.clients.flatMap((reader) =>
    reader.flow.flatMap((request, at) => {
      if (listVersionNames(request).length === 0) return []
      const origins = findSharedReads(scenario, reader)
        .filter(({ read }) => read === at)
        .map(({ writer }) => findFirstWriter(writer, scenario.clients))
      const writers = [...new Set(origins)].filter(({ arrival }) => arrival.kind === 'poisson')
      return writers.length === 0 ? [] : [{ reader, at, writers }]
    }),
  )

/** Returns the names of the saved values in the query of a request that asks for a version. */
const listVersionNames = (request: FlowRequest | undefined): readonly string[] =>
  request?.query['version'] === undefined
    ? []
    : namesUsedBy(request).flatMap(({ name, where }) => (where === 'query' ? [name] : []))

const changeRequests = (
  scenario: Scenario,
  change: (request: FlowRequest, client: ClientLoad, at: number) => FlowRequest,
): Scenario => ({
  ...scenario,
  clients: scenario.clients.map((client) => ({
    ...client,
    flow: client.flow.map((one, at) => change(one, client, at)),
  })),
})

const readCurrentVersions = (scenario: Scenario): Scenario =>
  changeRequests(scenario, (request) =>
    listVersionNames(request).length === 0 ? request : { ...request, query: {}, expect: null },
  )

/** Returns how long the jobs take if only the reader pauses, and only between learning the version and reading it. */
function measureTimeToRead(scenario: Scenario, { reader, at: until }: VersionRead): Micros {
  const used = listVersionNames(reader.flow[until])
  const from = reader.flow.findLastIndex(({ save }, at) => at < until && save.some(({ name }) => used.includes(name)))
  const shortened = changeRequests(scenario, (request, client, at) =>
    client === reader && at > from && at <= until ? request : { ...request, pause: micros(0), longerPauses: [] },
  )
  return dryRun(shortened).time
}

/** Plans a run in which every window has the writes of a peak, and at least one job of the reader. */
function planPeak(scenario: Scenario, read: VersionRead, lag: Micros): Scenario {
  const { clients, duration } = scenario
  const meanGap = MICROS_PER_SECOND / sumBy(read.writers, (one) => findJobRate(one, clients) / countTogether(one))
  // The peak of a very short window would have far too high a rate for a job that retries.
  const windowMin = Math.min(meanGap, MICROS_PER_SECOND)
  const window = Math.max(windowMin, measureTimeToRead(scenario, read) + Math.min(lag, SEARCHED_LAG_MAX))
  const mean = Math.min(window / meanGap, MEAN_MAX)
  const speedup = Math.max(1, findPeak(mean) / mean)
  const hurry = (client: ClientLoad): ClientLoad => {
    const { arrival } = client
    const isWriter = read.writers.includes(client)
    if (!('per' in arrival) || !(isWriter || client === findFirstWriter(read.reader, clients))) return client
    const per = isWriter ? arrival.per / speedup : Math.min(arrival.per, arrival.count * window)
    return { ...client, flowsMax: null, arrival: { ...arrival, kind: 'constant-rate', per: micros(Math.ceil(per)) } }
  }
  const time = Math.min(Math.max(duration ?? 0, WINDOWS.min * window), WINDOWS.max * window)
  return limitJobs({ ...scenario, clients: clients.map(hurry), duration: micros(Math.ceil(time)) })
}

const countTogether = ({ arrival }: ClientLoad): number => ('per' in arrival ? (arrival.burst ?? 1) : 1)

/** Returns the lowest number that a Poisson distribution exceeds with a probability of at most SHARE_ABOVE_PEAK. */
export function findPeak(mean: number): number {
  // The weights are divided by their sum, because the result of `Math.exp` can differ between machines.
  let weight = 1
  const weights = Array.from({ length: 2 * MEAN_MAX }, (_, count) => (weight *= count === 0 ? 1 : mean / count))
  const needed = (1 - SHARE_ABOVE_PEAK) * sum(weights)
  let covered = 0
  return weights.findIndex((one) => (covered += one) >= needed)
}
