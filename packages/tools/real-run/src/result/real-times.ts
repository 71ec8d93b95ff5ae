/** Reports how long the jobs and requests of a real run took, and takes the samples that `--baseline` compares. */

import { findPercentile, MICROS_PER_MS } from '@fourtwelve/protocol'
import { formatLatency } from '@fourtwelve/report'
import type { MetricName, ScenarioRun } from '@fourtwelve/scenario'
import { listPercentiles, takeSamples, type MeasuredRun, type Sample, type Samples } from '@fourtwelve/verdict'
import type { RemoteRun } from '../remote/run-remotely.ts'

/** A time is null if nothing was measured, or if the percentile falls on a failed job. */
type Percentiles = Readonly<Record<'p50' | 'p95' | 'p99', number | null>>

export interface RealTimes {
  readonly job_time_ms: Percentiles
  readonly latency_ms: Percentiles
}

/** `client` is null for the whole run. */
export function measureRealTimes({ measurements }: ScenarioRun, client: string | null): RealTimes {
  const measure = (name: MetricName, counted: MetricName): Percentiles => {
    const isEmpty = measurements.value({ name: counted, client }, { kind: 'count' }) === 0
    const read = (percent: number): number | null => {
      const time = measurements.value({ name, client }, { kind: 'percentile', percent })
      return isEmpty || !Number.isFinite(time) ? null : time / MICROS_PER_MS
    }
    return { p50: read(50), p95: read(95), p99: read(99) }
  }
  return { job_time_ms: measure('job_time', 'jobs'), latency_ms: measure('latency', 'requests') }
}

export const formatRealTime = (ms: number | null): string =>
  ms === null ? 'never' : formatLatency(Math.round(ms * MICROS_PER_MS))

export function describeRealTimes({ job_time_ms, latency_ms }: RealTimes, hasJobs: boolean): string {
  const format = ({ p50, p95 }: Percentiles): string => `p50 ${formatRealTime(p50)}, p95 ${formatRealTime(p95)}`
  return `Real times: ${hasJobs ? `jobs ${format(job_time_ms)}; ` : ''}requests ${format(latency_ms)}.`
}

/** Even on a quiet machine, the time of a job differs by up to this much between two runs on one server. */
const REAL_NOISE_MS = 2

/** Returns the sample of each client. `isValid` is false if the jobs did not run as the file states. */
export function takeRealSamples(report: MeasuredRun, { delayed, stalls }: RemoteRun, isValid: boolean): Samples {
  const { measurements } = report.run
  const samples = [...takeSamples(report)].flatMap(([client, sample]) => {
    if (client === null) return []
    const requests = measurements.valueOfWhole({ name: 'requests', client }, { kind: 'count' })
    const requestsPerJob = requests / Math.max(1, sample.jobs)
    const succeeded = measurements.jobTimes(client).sorted().filter(Number.isFinite)
    const real: Sample = {
      ...sample,
      valid: isValid,
      // The lags and the faults of the file do not apply to a real server.
      draws: null,
      seed: null,
      succeeded: {
        jobs: succeeded.length,
        job_time_ms: listPercentiles((percent) => findPercentile(succeeded, percent)),
      },
      // A percentile is not valid if `--rate` has delayed enough requests to affect it, because job times include that
      // wait.
      invalid_percentiles: [95, 99].filter((percent) => delayed > (measurements.counts().jobs * (100 - percent)) / 100),
      noise_ms: Math.round(REAL_NOISE_MS + stalls.usualMs * requestsPerJob),
      noise_share: 1 - (1 - stalls.share) ** requestsPerJob,
    }
    return [[client, real] as const]
  })
  return new Map(samples)
}

export type SeenSample = Omit<Sample, `${'forwarded' | 'active'}_${string}`>

/** Removes the figures that depend on which node has handled a request, because a real response does not show that. */
export function keepSeenFigures(sample: Sample): SeenSample {
  const { forwarded_jobs: _a, forwarded_requests: _b, active_requests: _c, active_squares: _d, ...seen } = sample
  return seen
}
