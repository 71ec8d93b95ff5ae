/** Reuses the totals of an earlier workload that runs identically. This saves a fifth of the default comparison. */

import type { Scenario } from '@fourtwelve/scenario'
import { NO_JOBS, type JobTotals } from './results.ts'
import { isSameRun, withoutMitigations } from './same-run.ts'

interface StartedRun {
  readonly scenario: Scenario
  readonly totals: Promise<JobTotals>
}

/** The cache is cleared at this many workloads. Those that differ only in their clients' mitigations count as one. */
const WORKLOADS_MAX = 1_000

export function shareRuns(run: (scenario: Scenario) => Promise<JobTotals>): typeof run {
  const started = new Map<string, StartedRun[]>()

  const totalsOf = async (scenario: Scenario, similar: readonly StartedRun[]): Promise<JobTotals> => {
    const equal = similar.find(({ scenario: { clients } }) =>
      clients.every(({ mitigation }, at) => mitigation === scenario.clients[at]?.mitigation),
    )
    if (equal !== undefined) return equal.totals
    for (const earlier of similar) {
      // An earlier run is not awaited if even a run without failures could not be reused.
      if (!isSameRun(earlier.scenario, NO_JOBS, scenario)) continue
      const totals = await earlier.totals
      if (isSameRun(earlier.scenario, totals, scenario)) return totals
    }
    return run(scenario)
  }

  return (scenario) => {
    const key = withoutMitigations(scenario)
    const similar = started.get(key) ?? []
    const totals = totalsOf(scenario, similar)
    if (started.size >= WORKLOADS_MAX) started.clear()
    started.set(key, [...similar, { scenario, totals }])
    return totals
  }
}
