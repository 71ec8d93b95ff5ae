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
  type Threshold,
} from '@fourtwelve/scenario'
import { describeJobGroups, isCountedBy, listWrongJobs, type ReadCount } from './unchecked-jobs.ts'

/**
 * Returns a clause such as `20 of 20 jobs failed`, or null if nothing puts the pass in doubt. The repeat has run a
 * `share` of the jobs, from which counts are scaled up. If it was cut short, `share` is null, and no limit is judged.
 */
export function findRangeDoubt(scenario: Scenario, measurements: Measurements, share: number | null): string | null {
  const { thresholds, mustHappen } = scenario.expect
  const read: ReadCount = (name, client) => measurements.value({ name, client }, { kind: 'count' })
  const allowing = [
    ...thresholds.filter((threshold) => !checksNothing(threshold)),
    ...mustHappen.filter(({ metric, comparator, limit }) => {
      const value = measurements.valueOfWhole(metric, { kind: 'count' })
      return isWithinLimit(value, comparator, limit) || comparator.startsWith('>') || value < limit
    }),
  ]
  const jobs = listWrongJobs(scenario, read, measurements).filter(
    (group) => !isCountedBy(allowing, group, scenario, read),
  )
  if (jobs.length > 0) return describeJobGroups(jobs, scenario, read)
  if (share === null) return null
  const isMissed = ({ metric, aggregate, comparator, limit }: Threshold): boolean => {
    const value = measurements.valueOfWhole(metric, aggregate)
    return !isWithinLimit(aggregate.kind === 'count' ? value / share : value, comparator, limit)
  }
  const missed = thresholds
    .filter((one) => isOfJobs(one, scenario) && !isAbsolute(one) && (limitsShare(one) || isUpperLimit(one)))
    .find(isMissed)
  return missed !== undefined ? `the jobs missed ${missed.text}` : null
}
