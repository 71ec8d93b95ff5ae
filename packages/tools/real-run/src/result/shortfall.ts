/** Finds out whether a real cluster has got its jobs at the stated rates. */

import { MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { formatJobRate } from '@fourtwelve/report'
import type { MeasuredRun, RunReport } from '@fourtwelve/verdict'

/** A passing run is inconclusive if a client fell short of its rate by more than both this share and this many jobs. */
const SHORTFALL_MAX = { share: 0.2, jobs: 10 }

/** Names a client that started its jobs much more slowly than in the simulation, or returns null. */
export function findShortfall({ scenario, run }: MeasuredRun, simulated: RunReport): string | null {
  for (const { name, arrival } of scenario.clients) {
    const [real, planned] = [run, simulated.run].map(({ measurements }) => measurements.arrivals.get(name))
    if (!('per' in arrival) || real === undefined || planned === undefined) continue
    const due = (planned.jobs * real.time) / planned.time
    const format = (jobs: number): string => formatJobRate((jobs * MICROS_PER_SECOND) / real.time)
    if (due - real.jobs > Math.max(SHORTFALL_MAX.jobs, SHORTFALL_MAX.share * due))
      return `${name} started jobs at ${format(real.jobs)} instead of ${format(due)}: lower its rate, or use a quiet machine`
  }
  return null
}
