/** Judges a repeat of a passing run at a constant lag by what the file allows for. */

import {
  checksNothing,
  isAbsolute,
  isOfJobs,
  isUpperLimit,
  isWithinLimit,
  limitsShare,
  type Measurements,
  type Scenario,
} from '@fourtwelve/scenario'
import { describeJobGroups, isCountedBy, listWrongJobs, type ReadCount } from './unchecked-jobs.ts'

/**
 * Returns a clause such as `20 of 20 jobs failed`, or null if nothing puts the pass in doubt. Shares and percentiles
 * are judged only if the repeat is complete, because later jobs could still change them.
 */
export function findRangeDoubt(scenario: Scenario, measurements: Measurements, isComplete: boolean): string | null {
  const { thresholds, mustHappen } = scenario.expect
  const read: ReadCount = (name, client) => measurements.value({ name, client }, { kind: 'count' })
  const allowing = [
    ...thresholds.filter((threshold) => !checksNothing(threshold)),
    ...mustHappen.filter(({ metric, comparator, limit }) => {
      const value = measurements.valueOfWhole(metric, { kind: 'count' })
      return isWithinLimit(value, comparator, limit) || comparator.startsWith('>') || value < limit
    }),
  ]
  const jobs = listWrongJobs(scenario, read).filter((group) => !isCountedBy(allowing, group, scenario, read))
  if (jobs.length > 0) return describeJobGroups(jobs, scenario, read)
  const missed = thresholds
    .filter((one) => isOfJobs(one, scenario) && !isAbsolute(one) && (limitsShare(one) || isUpperLimit(one)))
    .find((one) => !isWithinLimit(measurements.valueOfWhole(one.metric, one.aggregate), one.comparator, one.limit))
  return isComplete && missed !== undefined ? `the jobs missed ${missed.text}` : null
}
