/** A pool of threads, each of which runs one workload at a time. */

import { countRunsInRound, type JobTotals } from '@fourtwelve/comparison'
import { sumBy } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { Tinypool } from 'tinypool'
import { deliverSignals } from '../terminal/signals.ts'
import { explainThreadError, isFullHeap } from './check-heap.ts'
import { compileEagerly, limitInlining, YOUNG_MB } from './v8-settings.ts'
import type { PointTask, PointVerdict } from './judge-sweep-point.ts'
import {
  failsInRunTask,
  judgeTask,
  simulateWorkload,
  type PointResult,
  type WorkloadResult,
} from './workload-worker.ts'
import { WORKLOAD_ENTRY } from './workload-entry.ts'

export interface WorkloadRunner {
  readonly run: (scenario: Scenario) => Promise<JobTotals>
  stop(): Promise<void>
}

export interface WorkloadPool extends WorkloadRunner {
  /** Returns whether `run` would find a harmed job. */
  readonly failsInRun: (scenario: Scenario) => Promise<boolean>
  judge(task: PointTask): Promise<PointVerdict>
}

/** A sweep queues at most 6,400 runs: two for each of 100 values of 32 curves. */
const QUEUED_RUNS_MAX = 20_000

export function createWorkloadPool(threads: number): WorkloadPool {
  limitInlining('comparison')
  const pool = new Tinypool({
    filename: WORKLOAD_ENTRY.href,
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
  const call = (name: string, task: Scenario | PointTask): Promise<unknown> =>
    pool.run(task, { name }).catch((error: unknown) => Promise.reject(explainThreadError(error)))
  return {
    run: async (scenario) => unwrap((await call('simulateWorkload', scenario)) as WorkloadResult),
    judge: async (task) => unwrapVerdict((await call('judgeTask', task)) as PointResult),
    failsInRun: async (scenario) => (await call('failsInRunTask', scenario)) as boolean,
    stop: () => pool.destroy().catch(ignoreFullHeap),
  }
}

function unwrap(result: WorkloadResult): JobTotals {
  if ('invalid' in result) throw new UserError(result.invalid)
  return result.totals
}

function unwrapVerdict(result: PointResult): PointVerdict {
  if ('invalid' in result) throw new UserError(result.invalid)
  return result
}

/**
 * A short comparison with up to this many jobs uses no threads, because each thread would take longer to load and
 * compile the simulation than to run the jobs.
 */
const JOBS_IN_THIS_THREAD_MAX = 500

export const isTooShortForThreads = (scenario: Scenario, runs: number): boolean =>
  Math.max(runs, countRunsInRound(scenario)) * sumBy(scenario.clients, ({ flowsMax }) => flowsMax ?? Infinity) <=
  JOBS_IN_THIS_THREAD_MAX

export function runInThisThread(): WorkloadPool {
  limitInlining('comparison')
  compileEagerly()
  return {
    run: async (scenario) => unwrap(simulateWorkload(scenario)),
    async judge(task) {
      // A Ctrl-C that has arrived while --save wrote its file takes effect here.
      await deliverSignals()
      return unwrapVerdict(await judgeTask(task))
    },
    failsInRun: failsInRunTask,
    stop: () => Promise.resolve(),
  }
}
