/** Threads that run workloads, one after the other each. */

import { countRunsInRound, type JobTotals } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { setFlagsFromString } from 'node:v8'
import { Tinypool } from 'tinypool'
import { playWorkload, type WorkloadResult } from './workload-worker.ts'

export interface WorkloadRunner {
  /** Rejects with UserError if the workload is invalid. */
  run(scenario: Scenario): Promise<JobTotals>
  stop(): Promise<void>
}

const ENTRY = new URL('./workload-worker.js', import.meta.url)
/** A run creates much garbage. With V8's default of 48 MB, garbage collection takes a sixth of the time. */
const YOUNG_MB = 192

/**
 * A comparison takes seconds, of which V8 spends a third on compiling functions with all that they call inlined. Less
 * inlining makes a sweep of minutes no slower.
 */
const COMPILE_SOONER = '--max-inlined-bytecode-size-cumulative=60'

/** A sweep queues at most 6,400 runs: two for each of 100 values of 32 curves. */
const QUEUED_RUNS_MAX = 20_000

export function createWorkloadPool(threads: number): WorkloadRunner {
  setFlagsFromString(COMPILE_SOONER)
  const pool = new Tinypool({
    filename: ENTRY.href,
    name: 'playWorkload',
    minThreads: threads,
    maxThreads: threads,
    maxQueue: QUEUED_RUNS_MAX,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
  })
  return { run: async (scenario) => unwrap((await pool.run(scenario)) as WorkloadResult), stop: () => pool.destroy() }
}

function unwrap(result: WorkloadResult): JobTotals {
  if ('invalid' in result) throw new UserError(result.invalid)
  return result.totals
}

/** Each thread loads and compiles the simulation again, which takes longer than a shortlist with so few jobs. */
const JOBS_IN_THIS_THREAD_MAX = 500

export const isTooShortForThreads = (scenario: Scenario, runs: number): boolean =>
  Math.max(runs, countRunsInRound(scenario)) *
    scenario.clients.reduce((jobs, { flowsMax }) => jobs + (flowsMax ?? Infinity), 0) <=
  JOBS_IN_THIS_THREAD_MAX

/** Another core is free to compile, which saves this thread a sixth of its time. Only Node 20 has the flag. */
const COMPILE_EAGERLY = '--interrupt-budget=5000'

export function runInThisThread(): WorkloadRunner {
  setFlagsFromString(COMPILE_SOONER)
  if (process.versions.node.startsWith('20.')) setFlagsFromString(COMPILE_EAGERLY)
  return { run: async (scenario) => unwrap(playWorkload(scenario)), stop: () => Promise.resolve() }
}
