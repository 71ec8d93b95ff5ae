/** Ranks mitigations by what they do to jobs. */

import type { Mitigation } from '../mitigations/mitigation.ts'
import {
  activeShare,
  failedShare,
  jobTime,
  outdatedShare,
  failedInterval,
  outdatedInterval,
  type Interval,
  type JobTotals,
} from '../measuring/results.ts'

export interface MitigationResult {
  readonly mitigation: Mitigation
  readonly totals: JobTotals
}

/** Job times are compared at this percentile, because a median would hide the jobs that never finish. */
export const TIME_PERCENT = 95

/**
 * Sorts by failed jobs, then stale reads and missed hand-overs, then time, then the active node's share of operations.
 */
export const rank = <Result extends MitigationResult>(results: readonly Result[]): readonly Result[] =>
  results.toSorted(
    ({ totals: a }, { totals: b }) =>
      failedShare(a) - failedShare(b) ||
      outdatedShare(a) - outdatedShare(b) ||
      timeOf(a) - timeOf(b) ||
      activeShare(a) - activeShare(b),
  )

/** Returns MAX_VALUE if more than 5% of the jobs fail. Infinity would break the sort, as Infinity - Infinity is NaN. */
const timeOf = (totals: JobTotals): number => jobTime(totals, TIME_PERCENT) ?? Number.MAX_VALUE

/** Shares of jobs that differ by less than this are not worth more runs to rank them. */
const DIFFERENCE_MIN = 0.01

/** Whether any two results differ by at least DIFFERENCE_MIN, and could still swap ranks in a larger sample. */
export const isUncertain = (ranked: readonly MitigationResult[]): boolean =>
  ranked.some(({ totals }, at) => ranked.slice(at + 1).some((later) => mayBeChance(totals, later.totals)))

function mayBeChance(better: JobTotals, worse: JobTotals): boolean {
  const failed = failedShare(worse) - failedShare(better)
  if (failed > 0) return failed >= DIFFERENCE_MIN && overlap(failedInterval(better), failedInterval(worse))
  const old = outdatedShare(worse) - outdatedShare(better)
  return old >= DIFFERENCE_MIN && overlap(outdatedInterval(better), outdatedInterval(worse))
}

const overlap = (a: Interval, b: Interval): boolean => a.low <= b.high && b.low <= a.high
