/** Entry of a thread that runs workloads. */

import { totalsOf, type JobTotals } from '@fourtwelve/comparison'
import { listUnmet, type Scenario } from '@fourtwelve/scenario'
import { GivenError, runWorkload } from '@fourtwelve/scenario/simulated'
import { limitPatterns } from './limit-patterns.ts'

/** An invalid workload is returned instead of thrown, because an error loses its class between threads. */
export type WorkloadResult = { readonly totals: JobTotals } | { readonly invalid: string }

export function simulateWorkload(scenario: Scenario): WorkloadResult {
  limitPatterns()
  try {
    const run = runWorkload(scenario, { isLean: true })
    return { totals: { ...totalsOf(run, scenario), unmet: listUnmet(scenario, run) } }
  } catch (error) {
    if (error instanceof GivenError) return { invalid: error.message }
    throw error
  }
}
