/** Entry of a thread that runs workloads. */

import { totalsOf, type JobTotals, type Workload } from '@fourtwelve/comparison'
import { listUnmet } from '@fourtwelve/scenario'
import { GivenError, runWorkload } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { limitPatterns } from '../inputs/limit-patterns.ts'
import type { PointTask, PointVerdict } from './judge-sweep-point.ts'

/** An invalid workload is returned instead of thrown, because an error loses its class between threads. */
export type WorkloadResult = { readonly totals: JobTotals } | { readonly invalid: string }

export type PointResult = PointVerdict | { readonly invalid: string }

/** Judges a point of a sweep. The code for that is loaded on demand, because it would slow the start of `compare`. */
export async function judgeTask(task: PointTask): Promise<PointResult> {
  try {
    return await (await import('./judge-sweep-point.ts')).judgePoint(task)
  } catch (error) {
    if (error instanceof GivenError || error instanceof UserError) return { invalid: error.message }
    throw error
  }
}

export const failsInRunTask = async (workload: Workload): Promise<boolean> =>
  (await import('./judge-sweep-sample.ts')).failsInRun(workload)

export function simulateWorkload(scenario: Workload): WorkloadResult {
  limitPatterns()
  try {
    const run = runWorkload(scenario, { isLean: true })
    // A fitted workload forces its spikes on jobs at all their phases (see `fitJobs`).
    const unmet = listUnmet(scenario, run).filter(
      ({ kind, occurred }) => kind !== 'spike' || !occurred || scenario.stated === undefined,
    )
    return { totals: { ...totalsOf(run, scenario), unmet } }
  } catch (error) {
    if (error instanceof GivenError) return { invalid: error.message }
    throw error
  }
}
