/** Simulates the runs that make up the sample of a workload. */

import { micros } from '@fourtwelve/protocol'
import { findStalls, measureRound, spaceStalls } from './fit-jobs.ts'
import { weighTotals, type JobTotals } from './results.ts'
import { changeLags, type Workload } from '../workloads/workload.ts'

export type RunWorkload = (workload: Workload) => Promise<JobTotals>

/** A random lag cycles through this many slices of its distribution, so one run for each slice covers them all. */
const ROUND_RUNS_MAX = 40

/** Returns how many runs it takes to cover all values of a changing lag. A workload from `fitJobs` needs one. */
export function countRunsInRound({ stated, lag, clients, duration }: Workload): number {
  const round = measureRound(lag)
  if (round === 0 || (stated !== undefined && round <= (duration ?? 0))) return 1
  const lasts = clients.every(({ arrival, flowsMax }) => arrival.kind !== 'once' && flowsMax === null)
  return Math.min(ROUND_RUNS_MAX, lasts ? Math.ceil(round / (duration ?? round)) : Infinity)
}

/**
 * Simulates the run with this number, from 0. Each run has its own seed. If one run cannot cover the lag's cycle, the
 * runs start in different parts of it.
 */
export async function simulateRun(workload: Workload, nth: number, run: RunWorkload): Promise<JobTotals> {
  const runs = countRunsInRound(workload)
  const startsAt =
    runs === 1
      ? micros(0)
      : micros(Math.ceil((nth === 0 ? 0 : ((nth % runs) + 0.5) / runs) * measureRound(workload.lag)))
  const lag = startsAt === 0 ? workload.lag : changeLags(workload.lag, (model) => ({ ...model, startsAt }))
  const { simulated, weight } = includeStall({ ...workload, lag, seed: workload.seed + nth })
  if (weight === 1) return run(simulated)
  const calm = { ...simulated, lag: changeLags(lag, (model) => ({ ...model, spikes: null })) }
  return weighTotals(...(await Promise.all([run(simulated), run(calm)])), weight)
}

/**
 * Starts a run with a stall if it would otherwise end before the first. `weight` is the share of time it represents.
 */
function includeStall(workload: Workload): { readonly simulated: Workload; readonly weight: number } {
  const stalls = findStalls(workload.lag)
  const duration = workload.duration ?? 0
  if (stalls === null || stalls.every < duration) return { simulated: workload, weight: workload.stated?.weight ?? 1 }
  const round = measureRound(workload.lag) || 1
  const lag = changeLags(workload.lag, (model) => {
    const every = micros(Math.ceil(stalls.every / round) * round + (model.startsAt ?? 0))
    return model.spikes === null ? model : { ...model, startsAt: every, spikes: spaceStalls(model.spikes, every) }
  })
  const lasts = workload.clients.some(({ arrival }) => arrival.kind !== 'once') ? duration : 0
  return {
    simulated: { ...workload, lag },
    weight: Math.min(1, Math.max(lasts, stalls.for + stalls.add) / stalls.every),
  }
}
