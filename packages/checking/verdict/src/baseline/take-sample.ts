/** Summarizes the jobs of a run in a sample. */

import { findPercentile, MICROS_PER_MS } from '@fourtwelve/protocol'
import { listVaryingLags, type CountName, type Scenario, type Threshold } from '@fourtwelve/scenario'
import { GivenError, startRun } from '@fourtwelve/scenario/simulated'
import { describeOverload } from '../live-findings.ts'
import type { MeasuredRun } from '../run-report.ts'
import { listClientNames } from './pair-clients.ts'
import { SAMPLED_PERCENTS, type Sample, type Samples } from '../figures/sample.ts'

/** Even on a quiet machine, the time of a live job differs by up to this much between two runs. */
const LIVE_NOISE_MS = 10

/** A simulation beside a live run may have this many events, which take a few seconds. */
const SIMULATED_EVENTS_MAX = 2_000_000

export type SampledRun = Pick<MeasuredRun, 'scenario' | 'run' | 'live'> & {
  readonly isDisturbed?: (figure: Pick<Threshold, 'metric' | 'aggregate'>) => boolean
}

/** Returns null if the simulation is too long, or rejects `given`, as it does a JWT that is valid only today. */
export function simulateForSample(scenario: Scenario): SampledRun | null {
  try {
    const started = startRun({ ...scenario, crypto: 'fake' }, { isLean: true, realCrypto: null })
    const { run } = started.runAtMost(SIMULATED_EVENTS_MAX, () => started.findLoopError() !== null)
    return run && { scenario, run }
  } catch (error) {
    if (error instanceof GivenError) return null
    throw error
  }
}

/**
 * Lists the percentiles of a sample. `findTime` returns microseconds, Infinity for a failed job, or undefined if there
 * is no job.
 */
export const listPercentiles = (findTime: (percent: number) => number | undefined): Sample['job_time_ms'] =>
  Object.fromEntries(
    SAMPLED_PERCENTS.map((percent) => {
      const time = findTime(percent) ?? Infinity
      return [`p${percent}`, Number.isFinite(time) ? time / MICROS_PER_MS : null]
    }),
  )

/** Returns a sample (a summary of the jobs) for each client, and one for all clients together under the key null. */
export const takeSamples = (report: SampledRun): Samples =>
  new Map([null, ...listClientNames(report.scenario)].map((client) => [client, takeSample(report, client)]))

/** `client` is a name as the file has it, or null for the jobs of all clients. */
export function takeSample(report: SampledRun, client: string | null = null): Sample {
  const { scenario, live, run } = report
  const { measurements } = run
  const count = (name: CountName): number => measurements.valueOfWhole({ name, client }, { kind: 'count' })
  const jobs = count('jobs')
  const times = listPercentiles((percent) => findPercentile(measurements.jobTimes(client).sorted(), percent))
  const load = measurements.jobLoad(client)
  const requestsPerJob = count('requests') / Math.max(1, jobs)
  return {
    valid: describeOverload(report) === null && measurements.unsupported().length === 0,
    jobs,
    draws: countDraws(report),
    seed: live !== undefined && measurements.counts().elections > 0 ? null : scenario.seed,
    failed_jobs: count('failed_jobs'),
    stale_jobs: count('old_value_jobs') + count('missed_hand_over_jobs'),
    forwarded_jobs: load.forwardedJobs,
    forwarded_requests: count('forwarded'),
    active_requests: load.activeRequests,
    active_squares: load.activeSquares,
    http_412: load.rejections,
    http_412_squares: load.rejectionSquares,
    job_time_ms: times,
    invalid_percentiles: [95, 99].filter(
      (percent) =>
        times[`p${percent}`] !== null &&
        report.isDisturbed?.({ metric: { name: 'job_time', client }, aggregate: { kind: 'percentile', percent } }) ===
          true,
    ),
    noise_ms: live === undefined ? 0 : Math.round(LIVE_NOISE_MS + requestsPerJob * live.pings.medianDelayMs),
    noise_share: live === undefined ? 0 : 1 - (1 - live.pings.lateShare) ** requestsPerJob,
  }
}

function countDraws({ scenario, run: { measurements } }: SampledRun): number | null {
  const { lag, clients } = scenario
  const { faults } = measurements.counts()
  const spikes = [lag.default, ...lag.links.map((link) => link.lag)].flatMap((model) =>
    model.kind === 'sampled' && model.spikes !== null ? model.spikes.every : [],
  )
  const periods = [...listVaryingLags(scenario).map(({ stated }) => stated.changesEvery), ...spikes]
  const time = Math.min(scenario.duration ?? 0, measurements.lastJobEnd())
  const draws = [
    ...periods.map((period) => Math.max(1, Math.round(time / period))),
    ...(faults === 0 ? [] : [faults]),
    // Only the sticky session of a hand-over's reader gets a random node.
    ...clients.flatMap(({ routing, arrival, sessions }) =>
      routing.kind === 'sticky' && arrival.kind === 'per-hand-over' ? (sessions ?? []) : [],
    ),
  ]
  return draws.length === 0 ? null : Math.min(...draws)
}
