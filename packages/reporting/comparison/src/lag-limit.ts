/**
 * Finds the highest lag at which all jobs still work. A sample of random jobs would miss rare failures, so the search
 * simulates jobs with the worst possible timing and routing (see unlucky-jobs.ts).
 */

import { micros, milliseconds, seconds, type Micros } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { applyStepDown } from './kept-connections.ts'
import type { JobTotals } from './results.ts'
import type { RunWorkload } from './sample.ts'
import { planUnluckyJobs } from './unlucky-jobs.ts'

/** The highest lag at which all jobs work. `any` means that they work even if a standby applies no writes at all. */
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

/** Decides from the totals of a simulation whether the jobs count as working at that lag. */
type Holds = (totals: JobTotals) => boolean

export type IsEnough = (limit: LagLimit) => boolean

/**
 * Returns the highest lag in `STEPS` at which `holds` accepts the results of the worst-case jobs, using a binary
 * search. The result is 0 if it accepts none, and `any` if it accepts even the results with a stuck standby. `jobTime`
 * is how long a job takes without lag. A caller that only needs to know whether the limit is high enough can pass
 * `isEnough`. The search then stops as soon as `isEnough` gives the same answer for both ends of the remaining range,
 * and returns the upper end.
 */
export async function findLagLimit(
  scenario: Scenario,
  jobTime: Micros,
  holds: Holds,
  run: RunWorkload,
  isEnough?: IsEnough,
): Promise<LagLimit> {
  // The jobs must also work after a step-down, which can leave clients connected to a standby.
  const afterStepDown = applyStepDown(scenario)
  const holdsAt = async (lag: number): Promise<boolean> =>
    holds(await run(planUnluckyJobs(afterStepDown, jobTime, micros(lag))))
  if (await holdsAt(STUCK)) return 'any'
  let [good, bad] = [-1, STEPS.length]
  while (bad - good > 1) {
    const bound = STEPS[bad - 1] ?? micros(0)
    if (isEnough !== undefined && isEnough(bound) === isEnough(STEPS[good] ?? micros(0))) return bound
    const middle = Math.floor((good + bad) / 2)
    if (await holdsAt((STEPS[middle] ?? 0) * JUST_BELOW)) good = middle
    else bad = middle
  }
  return STEPS[good] ?? micros(0)
}
