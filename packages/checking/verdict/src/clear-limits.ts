/** Decides whether a run is so far from its limits that a run with more jobs would have the same verdict. */

import {
  isUpperLimit,
  isWithinLimit,
  listJobLimits,
  type Measurements,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'

/**
 * The number of jobs beyond a limit must differ from the allowed number by the factor `bias`, which covers the shorter
 * run's different mix of calm and disturbed time, and then by this many standard deviations.
 */
const MARGIN = { bias: 1.25, deviations: 3 }

/** Returns whether more jobs can only confirm that a limit of this kind is clearly met or missed. */
export const canBeClear = (one: Threshold): boolean =>
  isUpperLimit(one) && ['count', 'rate', 'percentile'].includes(one.aggregate.kind)

/** Returns whether a limit is clearly missed, or all are clearly met, in a run of `scale` times the file's jobs. */
export function areLimitsClear(scenario: Scenario, measurements: Measurements, scale: number): boolean {
  const sides = listJobLimits(scenario).map((one) => findSide(one, measurements, scale))
  return sides.includes('missed') || sides.every((side) => side === 'met')
}

function findSide(threshold: Threshold, measurements: Measurements, scale: number): 'met' | 'missed' | 'close' {
  const { metric, aggregate, comparator, limit } = threshold
  // The requests of one job are unlucky together, so a share of requests is only as certain as a share of jobs.
  const jobs = measurements.valueOfWhole({ ...metric, name: 'jobs' }, { kind: 'count' })
  const share = 'percent' in aggregate ? 1 - aggregate.percent / 100 : limit
  const allowed = aggregate.kind === 'count' ? limit * scale : share * jobs
  if (allowed <= 0) return 'close'
  const holdsIfAllowing = (factor: number): boolean =>
    'percent' in aggregate
      ? share * factor >= 1 ||
        isWithinLimit(
          measurements.valueOfWhole(metric, { ...aggregate, percent: 100 * (1 - share * factor) }),
          comparator,
          limit,
        )
      : measurements.valueOfWhole(metric, aggregate) <= factor * (aggregate.kind === 'count' ? allowed : limit)
  const noise = MARGIN.deviations / Math.sqrt(allowed)
  const strict = 1 / MARGIN.bias - noise
  if (strict > 0 && holdsIfAllowing(strict)) return 'met'
  return holdsIfAllowing(MARGIN.bias * (1 + noise)) ? 'close' : 'missed'
}
