/** Joins the jobs that a client has run in several simulations into one sample. */

import { findPercentile, sumBy } from '@fourtwelve/protocol'
import type { Sample } from '../figures/sample.ts'
import { listPercentiles, takeSample, type SampledRun } from './take-sample.ts'

type Total = { [Key in keyof Sample]: Sample[Key] extends number ? Key : never }[Exclude<keyof Sample, 'succeeded'>]

export class SamplePool {
  readonly #client: string
  readonly #samples: Sample[] = []
  readonly #times: number[] = []
  jobs = 0

  constructor(client: string) {
    this.#client = client
  }

  add(simulated: SampledRun): void {
    const sample = takeSample(simulated, this.#client)
    this.#samples.push(sample)
    this.jobs += sample.jobs
    for (const time of simulated.run.measurements.jobTimes(this.#client).sorted()) this.#times.push(time)
  }

  /** Returns the joined sample. Two samples with the same `seed` count as having had the same lags and faults. */
  take(seed: number | null): Sample {
    const samples = this.#samples
    const add = (total: Total): number => sumBy(samples, (one) => one[total])
    const times = Float64Array.from(this.#times).sort()
    const finite = times.filter(Number.isFinite)
    return {
      valid: samples.every(({ valid }) => valid),
      jobs: this.jobs,
      draws: samples.every(({ draws }) => draws === null) ? null : sumBy(samples, ({ draws }) => draws ?? 1),
      seed,
      failed_jobs: add('failed_jobs'),
      stale_jobs: add('stale_jobs'),
      forwarded_jobs: add('forwarded_jobs'),
      forwarded_requests: add('forwarded_requests'),
      active_requests: add('active_requests'),
      active_squares: add('active_squares'),
      http_412: add('http_412'),
      http_412_squares: add('http_412_squares'),
      job_time_ms: listPercentiles((percent) => findPercentile(times, percent)),
      succeeded: { jobs: finite.length, job_time_ms: listPercentiles((percent) => findPercentile(finite, percent)) },
      invalid_percentiles: [],
      noise_ms: 0,
      noise_share: 0,
    }
  }
}
