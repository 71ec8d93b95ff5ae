/**
 * Plans a peak of the writes to a secret of which a job reads a saved version. KV keeps only `max_versions` versions,
 * so the job fails if enough writes happen to come before its read. A random sample rarely contains such a peak.
 */

import { micros, MICROS_PER_SECOND, sumBy, type Micros } from '@fourtwelve/protocol'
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
import { SEARCHED_LAG_MAX } from './search-lags.ts'

/** A peak is this many standard deviations above the mean, so about one job in 10,000 has a higher one. */
const PEAK_DEVIATIONS = 3.72

export interface WritePeak {
  readonly reader: ClientLoad
  /** Returns the scenario in which the writers keep the rate of a peak that lasts for the reader's job and this lag. */
  readonly plan: (lag: Micros) => Scenario
}

export const listWritePeaks = (scenario: Scenario): readonly WritePeak[] =>
  scenario.clients.flatMap((reader) => {
    if (!reader.flow.some(readsSavedVersion)) return []
    const writers = findSharedReads(scenario, reader)
      .filter(({ read }) => readsSavedVersion(reader.flow[read]))
      .map(({ writer }) => findFirstWriter(writer, scenario.clients))
    const random = [...new Set(writers)].filter(({ arrival }) => arrival.kind === 'poisson')
    if (random.length === 0) return []
    const time = measureTimeToRead(scenario, reader)
    return [{ reader, plan: (lag) => planPeak(scenario, random, time + Math.min(lag, SEARCHED_LAG_MAX)) }]
  })

const readsSavedVersion = (request: FlowRequest | undefined): boolean =>
  request?.query['version'] !== undefined && namesUsedBy(request).some(({ where }) => where === 'query')

/** Returns how long the jobs take if only the reader pauses, and only between learning a version and reading it. */
function measureTimeToRead(scenario: Scenario, reader: ClientLoad): Micros {
  const used = new Set(reader.flow.filter(readsSavedVersion).flatMap(listQueryNames))
  const from = reader.flow.findIndex(({ save }) => save.some(({ name }) => used.has(name)))
  const until = reader.flow.findLastIndex(readsSavedVersion)
  const clients = scenario.clients.map((client) => ({
    ...client,
    flow: client.flow.map((request, at) =>
      client === reader && at > from && at <= until ? request : { ...request, pause: micros(0), longerPauses: [] },
    ),
  }))
  return dryRun({ ...scenario, clients }).time
}

const listQueryNames = (request: FlowRequest): readonly string[] =>
  namesUsedBy(request).flatMap(({ name, where }) => (where === 'query' ? [name] : []))

function planPeak(scenario: Scenario, writers: readonly ClientLoad[], time: number): Scenario {
  const arrivalsPerSecond = sumBy(writers, (writer) => findJobRate(writer, scenario.clients) / countTogether(writer))
  // A peak lasts for at least one second or one usual gap between arrivals, because the rate of a shorter peak would be
  // far too high for a job that retries.
  const mean = Math.max((arrivalsPerSecond * time) / MICROS_PER_SECOND, Math.min(arrivalsPerSecond, 1))
  const gapShare = mean / estimatePeak(mean)
  const hurry = (client: ClientLoad): ClientLoad => {
    const { arrival } = client
    if (!writers.includes(client) || !('per' in arrival)) return client
    return { ...client, arrival: { ...arrival, kind: 'constant-rate', per: micros(Math.ceil(arrival.per * gapShare)) } }
  }
  return { ...scenario, clients: scenario.clients.map(hurry) }
}

const countTogether = ({ arrival }: ClientLoad): number => ('per' in arrival ? (arrival.burst ?? 1) : 1)

/** Approximates a high quantile of the Poisson distribution with the Cornish-Fisher expansion. */
const estimatePeak = (mean: number): number =>
  mean + PEAK_DEVIATIONS * Math.sqrt(mean) + (PEAK_DEVIATIONS * PEAK_DEVIATIONS - 1) / 6
