/** A sample summarizes the jobs of a client, or of all clients, so that other jobs can be compared with them. */

export const SAMPLED_PERCENTS: readonly number[] = [0, 10, 20, 30, 40, 50, 60, 70, 80, 85, 90, 93, 95, 97, 98, 99, 100]

export interface Sample {
  /** This flag is false if the machine did not keep up, or the run needed a feature that is not simulated. */
  readonly valid: boolean
  readonly jobs: number
  /** Many jobs share each random lag, spike, fault or sticky session. `draws` counts the rarest, or is null. */
  readonly draws: number | null
  /** The seed is null if it does not determine the draws, as for an election in real time. */
  readonly seed: number | null
  readonly failed_jobs: number
  readonly stale_jobs: number
  readonly forwarded_jobs: number
  readonly forwarded_requests: number
  readonly active_requests: number
  /** The squares of each job's requests on the active node add up to this number, which gives their variance. */
  readonly active_squares: number
  readonly http_412: number
  /** The sum of the squares of each job's number of 412s, from which their variance is computed. */
  readonly http_412_squares: number
  /** Maps a name such as `p50` to the time of that percentile, or to null if it falls on a failed job. */
  readonly job_time_ms: Readonly<Record<string, number | null>>
  /** The number and the times of the jobs that did not fail. Only a sample of several simulations has this field. */
  readonly succeeded?: Pick<Sample, 'jobs' | 'job_time_ms'>
  /** The stalls of the machine have distorted these of the percentiles 95 and 99. */
  readonly invalid_percentiles: readonly number[]
  /** The machine may have added `noise_ms` to every job, and may have changed anything in `noise_share` of them. */
  readonly noise_ms: number
  readonly noise_share: number
}

type Optional = keyof Sample & `${'forwarded' | 'active' | 'http_412'}${string}`

/** A sample that release 2.0.0 has saved lacks some totals. For one of several clients, it has only the p50 and p95. */
export type SavedSample = Omit<Sample, Optional> & { readonly [Key in Optional]?: number | undefined }

/** Maps the name of each client to its sample. The key null stands for all clients together. */
export type Samples<One extends SavedSample = Sample> = ReadonlyMap<string | null, One>
