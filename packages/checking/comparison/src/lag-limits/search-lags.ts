/** Searches for the highest lag at which jobs work, among a fixed series of lags and the workload's own lag. */

import { micros, milliseconds, seconds, type Micros } from '@fourtwelve/protocol'

/** The highest lag at which all jobs work. `any` means that they work even if a standby stops applying writes. */
export type LagLimit = Micros | 'any'

/**
 * The lags that the search tries. The reported limit is the highest of these at which all jobs work. The list ends at
 * 45 s, because a client that waits longer can run into its timeout.
 */
const STEPS: readonly Micros[] = [
  1, 2, 5, 10, 20, 50, 100, 150, 200, 300, 500, 600, 1000, 1500, 2000, 3000, 4000, 5000, 7000, 10_000, 15_000, 20_000,
  25_000, 30_000, 35_000, 40_000, 45_000,
].map(milliseconds)
/** The highest lag that the search tries. Jobs that work at this lag may also work at a higher one. */
export const SEARCHED_LAG_MAX: Micros = micros(Math.max(...STEPS))
const STUCK: Micros = seconds(30 * 86_400)
/**
 * Each lag is simulated at this fraction of its value. If a client waited exactly as long as the lag, tiny differences
 * in timing would decide whether its job works.
 */
const JUST_BELOW = 0.995

export type IsEnough = (limit: LagLimit) => boolean

/** Lists the limits at which a test must pass in order to confirm `limit`. */
export function listLimitsToTry(limit: LagLimit, hiddenAbove: number = 0): readonly LagLimit[] {
  if (limit === 0) return []
  const lower = STEPS.findLast((step) => step <= hiddenAbove)
  return lower !== undefined && (limit === 'any' || lower < limit) ? [lower, limit] : [limit]
}

export const chooseLag = (limit: LagLimit): Micros => (limit === 'any' ? STUCK : micros(limit * JUST_BELOW))

/** Returns the highest limit that `isEnough` rejects, and the lowest one that it accepts. */
export function splitLimits(isEnough: IsEnough): readonly [tooLow: Micros, enough: LagLimit] {
  return [STEPS.findLast((step) => !isEnough(step)) ?? micros(0), STEPS.find((step) => isEnough(step)) ?? 'any']
}

/**
 * Returns the highest of the `STEPS` below `refuted` at which the jobs work, or 0, using a binary search. If `ownLag`
 * lies between that step and the lowest lag that has failed, and the jobs work there too, it returns `ownLag`.
 */
export async function searchBelow(
  refuted: LagLimit,
  holdsAt: (lag: Micros) => boolean | Promise<boolean>,
  ownLag: Micros = micros(0),
): Promise<Micros> {
  const getStep = (at: number): Micros => STEPS[at] ?? micros(0)
  const end = refuted === 'any' ? Infinity : refuted
  let [good, bad] = [-1, STEPS.filter((step) => step < end).length]
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2)
    if (await holdsAt(chooseLag(getStep(middle)))) good = middle
    else bad = middle
  }
  const isBetween = getStep(good) < ownLag && ownLag < Math.min(end, STEPS[bad] ?? Infinity)
  return isBetween && (await holdsAt(chooseLag(ownLag))) ? ownLag : getStep(good)
}
