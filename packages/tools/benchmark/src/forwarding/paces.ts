/** Chooses the rates at which the first read is measured, and the number of jobs at each. */

export interface Pace {
  /** This many jobs start each second. */
  readonly rate: number
  /** Each row has this many jobs. */
  readonly jobs: number
}

export const CHOSEN_RATE_MAX = 300
export const CHOSEN_RATE_MIN = 20
/** A chosen rate is at most this share of the warm-up's rate, because jobs queue long before the CPU is saturated. */
const LOAD_MAX = 0.3

export const DEFAULT_JOBS = 600
/**
 * A lower rate has fewer jobs, to keep the benchmark short. With fewer than 100 jobs, the p99 of a row would be the
 * time of its slowest job.
 */
const PACES: readonly Pace[] = [
  { rate: CHOSEN_RATE_MAX, jobs: DEFAULT_JOBS },
  { rate: 200, jobs: 240 },
  { rate: 150, jobs: 180 },
  { rate: 100, jobs: 120 },
  ...[75, 50, 30, CHOSEN_RATE_MIN].map((rate) => ({ rate, jobs: 100 })),
]

/**
 * Returns the paces to try, beginning with the fastest. A rate or a number of jobs that the user has stated is kept.
 * `warmUpRate` is the number of jobs a second that the machine has served at full load.
 */
export function listPaces(stated: Partial<Pace>, warmUpRate: number): readonly Pace[] {
  if (stated.rate !== undefined) return [{ rate: stated.rate, jobs: stated.jobs ?? DEFAULT_JOBS }]
  const highest = Math.max(CHOSEN_RATE_MIN, LOAD_MAX * warmUpRate)
  return PACES.filter(({ rate }) => rate <= highest).map(({ rate, jobs }) => ({ rate, jobs: stated.jobs ?? jobs }))
}
