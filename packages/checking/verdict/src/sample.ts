/** A sample is what `--json` saves about the jobs of a run, so that a later run can be compared with it. */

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
  readonly active_requests: number
  /** The squares of each job's requests on the active node add up to this number, which gives their variance. */
  readonly active_squares: number
  /** Maps a name such as `p50` to the time of that percentile, or to null if it falls on a failed job. */
  readonly job_time_ms: Readonly<Record<string, number | null>>
  /** The stalls of the machine have distorted these of the percentiles 95 and 99. */
  readonly invalid_percentiles: readonly number[]
  /** The machine may have added `noise_ms` to every job, and may have changed anything in `noise_share` of them. */
  readonly noise_ms: number
  readonly noise_share: number
}
