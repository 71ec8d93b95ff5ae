/** Runs workloads on live clusters: worker threads, HTTP and real time. */

import { listMitigations, totalsOf, type JobTotals, type Mitigation } from '@fourtwelve/comparison'
import { describeNotApplied, describeOverload, type LiveReport } from '@fourtwelve/verdict'
import type { Scenario } from '@fourtwelve/scenario'
import type { WorkloadRunner } from '../../runners/pool.ts'

const LIVE_NAMES: readonly string[] = [
  'none',
  'go',
  'fast-retry',
  'read-your-writes',
  'new-token-forwarding',
  'active-only',
  'sticky',
  'batch',
  'batch+fast-read-your-writes',
  'missing-header-forward',
  'go-strong',
  'index-forward',
  'index-retry',
  'await-state',
  'await-state+longer-wait',
]

/** Lists only a selection of the mitigations, because each live run takes real time. */
export const listLiveMitigations = (scenario: Scenario): readonly Mitigation[] =>
  listMitigations(scenario).filter(({ name }) => LIVE_NAMES.includes(name))

/** The most clusters that run at the same time, unless the rate is high. Each has a few threads, which mostly wait. */
const CLUSTERS_MAX = 4

/** A live run does not apply this key, but the load of the nodes is still computed from it. */
const MODELED_KEY = 'server.service_time'

/** `stop` ends the runs that are left after a signal or an error, and resolves when their clusters are gone. */
export function createLiveRunner(
  warn: (warning: string) => void,
): WorkloadRunner & { readonly explainInvalid: () => readonly string[] } {
  const ending = new AbortController()
  const waiting: (() => void)[] = []
  const runs: Promise<JobTotals>[] = []
  const conditions: LiveReport['live'][] = []
  let running = 0

  const runOnce = async (scenario: Scenario): Promise<JobTotals> => {
    // The live runtime is imported on demand, so that a simulated comparison does not wait for it to load.
    const { runLive } = await import('../../runners/live-run.ts')
    const { hasHighRate, warmUpForHighRate } = await import('../../runners/warm-up.ts')
    if (running >= (hasHighRate(scenario) ? 1 : CLUSTERS_MAX))
      await new Promise<void>((resolve) => void waiting.push(resolve))
    running += 1
    try {
      if (conditions.length === 0) await warmUpForHighRate(scenario, ending.signal)
      const { run, live } = await runLive(scenario, {}, ending.signal)
      if (conditions.length === 0 && live.notApplied?.includes(MODELED_KEY) === true)
        describeNotApplied([MODELED_KEY]).forEach((text) => warn(text))
      conditions.push(live)
      return totalsOf(run, scenario)
    } finally {
      running -= 1
      waiting.shift()?.()
    }
  }
  return {
    explainInvalid: () => [
      ...conditions.flatMap((live) => describeOverload({ live }) ?? []).slice(0, 1),
      ...describeNotApplied(conditions[0]?.notApplied?.filter((key) => key !== MODELED_KEY)),
    ],
    run(scenario) {
      const run = runOnce(scenario)
      runs.push(run)
      return run
    },
    async stop() {
      ending.abort()
      await Promise.allSettled(runs)
    },
  }
}
