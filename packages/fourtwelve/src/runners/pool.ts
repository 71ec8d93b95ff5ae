/** A pool of threads, each of which runs one workload at a time. */

import { countRunsInRound, type JobTotals } from '@fourtwelve/comparison'
import { sumBy } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { Tinypool } from 'tinypool'
import { explainThreadError, isFullHeap } from './check-heap.ts'
import { compileEagerly, limitInlining, YOUNG_MB } from './v8-settings.ts'
import { simulateWorkload, type WorkloadResult } from './workload-worker.ts'
import { WORKLOAD_ENTRY } from './workload-entry.ts'

export interface WorkloadRunner {
  run(scenario: Scenario): Promise<JobTotals>
  stop(): Promise<void>
}

/** A sweep queues at most 6,400 runs: two for each of 100 values of 32 curves. */
const QUEUED_RUNS_MAX = 20_000

export function createWorkloadPool(threads: number): WorkloadRunner {
  limitInlining('comparison')
  const pool = new Tinypool({
    filename: WORKLOAD_ENTRY.href,
    name: 'simulateWorkload',
    minThreads: threads,
    maxThreads: threads,
    maxQueue: QUEUED_RUNS_MAX,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
  })
  // A further thread can fill its heap while the pool stops. The result of that thread is no longer needed.
  const ignoreFullHeap = (error: unknown): void => {
    if (!isFullHeap(error)) throw error
  }
  pool.on('error', ignoreFullHeap)
  return {
    async run(scenario) {
      const result: unknown = await pool
        .run(scenario)
        .catch((error: unknown) => Promise.reject(explainThreadError(error)))
      return unwrap(result as WorkloadResult)
    },
    stop: () => pool.destroy().catch(ignoreFullHeap),
  }
}

function unwrap(result: WorkloadResult): JobTotals {
  if ('invalid' in result) throw new UserError(result.invalid)
  return result.totals
}

/**
 * A short comparison with up to this many jobs uses no threads, because each thread would take longer to load and
 * compile the simulation than to run the jobs.
 */
const JOBS_IN_THIS_THREAD_MAX = 500

export const isTooShortForThreads = (scenario: Scenario, runs: number): boolean =>
  Math.max(runs, countRunsInRound(scenario)) * sumBy(scenario.clients, ({ flowsMax }) => flowsMax ?? Infinity) <=
  JOBS_IN_THIS_THREAD_MAX

export function runInThisThread(): WorkloadRunner {
  limitInlining('comparison')
  compileEagerly()
  return { run: async (scenario) => unwrap(simulateWorkload(scenario)), stop: () => Promise.resolve() }
}
