/** Represents the outcomes of many jobs, both as a compact string and as counts. */

import type { JobOutcome } from '@fourtwelve/scenario'

/**
 * The character that stands for each job outcome. The outcomes of many jobs are stored as a string with one character
 * per job, such as `..x.o`.
 */
export const FATES: Readonly<Record<JobOutcome, string>> = {
  right: '.',
  'old-value': 'o',
  'missed-hand-over': 'h',
  failed: 'x',
}

/**
 * How many jobs failed, read a stale value of their own write, or missed another job's write. The values are either
 * counts or shares.
 */
export interface WrongJobs {
  readonly failed: number
  readonly oldValue: number
  readonly missedHandOver: number
}

export const countOutdated = ({ oldValue, missedHandOver }: WrongJobs): number => oldValue + missedHandOver

export const countWrong = (jobs: WrongJobs): number => jobs.failed + countOutdated(jobs)

export const listFates = (jobs: readonly { readonly outcome: JobOutcome }[]): string =>
  jobs.map(({ outcome }) => FATES[outcome]).join('')

const count = (fates: string, fate: string): number => fates.split(fate).length - 1

export const countFates = (fates: string): WrongJobs => ({
  failed: count(fates, FATES.failed),
  oldValue: count(fates, FATES['old-value']),
  missedHandOver: count(fates, FATES['missed-hand-over']),
})
