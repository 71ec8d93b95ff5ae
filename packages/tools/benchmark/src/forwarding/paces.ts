/** Chooses the rates at which the first read is measured, and the number of jobs at each. */

import type { JobSettings } from './mitigations.ts'

export type Pace = Pick<JobSettings, 'rate' | 'jobs'>

export const CHOSEN_RATE_MAX = 300
export const CHOSEN_RATE_MIN = 20
const RATES: readonly number[] = [CHOSEN_RATE_MAX, 200, 150, 100, 75, 50, 30, CHOSEN_RATE_MIN]
/** A chosen rate is at most this share of the warm-up's rate, because jobs queue long before the CPU is saturated. */
const LOAD_MAX = 0.4

export const DEFAULT_JOBS = 600
/** With fewer jobs in a row, the p99 would be the time of its slowest job. */
const DEFAULT_JOBS_MIN = 100

/** A lower rate has fewer jobs, so that a row takes the same time, until it is down to DEFAULT_JOBS_MIN. */
const countJobs = (rate: number): number => Math.max(DEFAULT_JOBS_MIN, (DEFAULT_JOBS * rate) / CHOSEN_RATE_MAX)

/**
 * Returns the paces to try, beginning with the fastest. What the user has stated is never changed. `warmUpRate` is the
 * number of jobs a second that the machine has served at full load.
 */
export function listPaces(stated: Partial<Pace>, warmUpRate: number): readonly Pace[] {
  if (stated.rate !== undefined) return [{ rate: stated.rate, jobs: stated.jobs ?? DEFAULT_JOBS }]
  const highest = Math.max(CHOSEN_RATE_MIN, LOAD_MAX * warmUpRate)
  return RATES.filter((rate) => rate <= highest).map((rate) => ({ rate, jobs: stated.jobs ?? countJobs(rate) }))
}
