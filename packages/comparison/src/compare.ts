/**
 * Plays a workload under each mitigation. All get the same arrivals, the same lag over time and the same random
 * numbers, so that a difference comes from the mitigation.
 */

import { JOBS_MIN } from './fit-jobs.ts'
import { findLagLimit, type Holds } from './lag-limit.ts'
import { isBaseline, isContender, tryMitigation, type Mitigation } from './mitigation.ts'
import { isUncertain, rank, type MitigationResult } from './rank.ts'
import { recommend, type ComparedMitigation, type Recommendation } from './recommend.ts'
import { rehearse, removeLag } from './rehearsal.ts'
import { addTotals, NO_JOBS, type JobTotals } from './results.ts'
import { countRunsInRound, playRun, type RunWorkload } from './sample.ts'
import type { Workload } from './workload.ts'

export interface Comparison {
  /** The fewest failed jobs come first. */
  readonly results: readonly ComparedMitigation[]
  readonly notApplicable: readonly { readonly mitigation: string; readonly reason: string }[]
  /** For each mitigation. The first has the seed of the scenario, the next ones those that follow. */
  readonly runs: number
  /** The totals without lag and faults, if jobs fail even then. */
  readonly failsWithoutLag: JobTotals | null
  /** The totals with the faults of the file as the only trouble, if jobs fail then. */
  readonly failsFromFaults?: JobTotals
  /** Null if jobs fail without lag, or if the user can follow none of the results. */
  readonly recommendation: Recommendation | null
}

interface CompareOptions {
  readonly mitigations: readonly Mitigation[]
  /** Null: as many as the sample and the ranking need. */
  readonly runs: number | null
  readonly run: RunWorkload
  /** Plays in simulated time, for lags that would take minutes on a live cluster. Default: `run`. */
  readonly simulate?: RunWorkload
  /** Leaves out what cannot be the advice. The other results are the same with and without it. */
  readonly onlyContenders?: boolean
  readonly onProgress?: (done: number, all: number) => void
}

/** For a fixed number of runs. */
export const RUNS_MAX = 1_000
/** With so many jobs, the 95 % interval of a share is at most 6 points to each side. More would take too long. */
const JOBS_MAX = 300
const RUNS_FOR_RANKING_MAX = 3

interface Played extends MitigationResult {
  readonly changed: Workload
}

/** Throws GivenError if Vault rejects the `given` data. */
export async function compareMitigations(workload: Workload, options: CompareOptions): Promise<Comparison> {
  const { mitigations, run, simulate = run, onlyContenders = false } = options
  const { time } = rehearse(workload)
  const tried = mitigations.map((mitigation) => ({ mitigation, changed: tryMitigation(mitigation, workload) }))
  const applicable = tried.flatMap(({ mitigation, changed }) =>
    'reason' in changed || (onlyContenders && !isContender(mitigation, workload))
      ? []
      : [{ mitigation, changed, totals: NO_JOBS }],
  )
  const { played, runs } = await playSample(workload, applicable, options)
  const addLimit = async ({ mitigation, totals, changed }: Played): Promise<ComparedMitigation> => {
    const holds: Holds = ({ failed, missedWrites }) => failed === 0 && (totals.oldValue > 0 || missedWrites === 0)
    return { mitigation, totals, limit: totals.failed > 0 ? null : await findLagLimit(changed, time, holds, simulate) }
  }
  const baseline = played.find(({ mitigation }) => isBaseline(mitigation))
  const { faults, steps } = workload
  const isFailing = baseline?.totals.failed !== 0
  const hasFaults = faults.length > 0 || steps.some(({ kind }) => kind === 'fault')
  const [control, withFaults, results] = await Promise.all([
    isFailing ? simulate(removeLag(workload)) : NO_JOBS,
    isFailing && hasFaults ? simulate({ ...removeLag(workload), faults, steps }) : NO_JOBS,
    Promise.all(rank(played).map(addLimit)),
  ])
  return {
    results,
    notApplicable: tried.flatMap(({ mitigation, changed }) =>
      'reason' in changed ? [{ mitigation: mitigation.name, reason: changed.reason }] : [],
    ),
    runs,
    failsWithoutLag: control.failed > 0 ? control : null,
    ...(withFaults.failed > 0 ? { failsFromFaults: withFaults } : {}),
    recommendation: control.failed > 0 ? null : recommend(results, workload),
  }
}

/** Repeats the runs with other seeds until they have enough jobs, cover the lag, and the ranking is certain. */
async function playSample(
  workload: Workload,
  applicable: readonly Played[],
  { runs: wanted, run, onProgress }: CompareOptions,
): Promise<{ readonly played: readonly Played[]; readonly runs: number }> {
  const inRound = countRunsInRound(workload)
  let played = applicable
  let runs = 0
  let done = 0
  const needsMore = (): boolean => {
    if (wanted !== null) return runs < wanted
    const contenders = played.filter(({ mitigation }) => isContender(mitigation, workload))
    const deciding = contenders.length > 0 ? contenders : played
    const jobs = Math.min(...deciding.map(({ totals }) => totals.jobs))
    if (runs % inRound > 0 || (jobs < JOBS_MIN && runs < JOBS_MIN)) return true
    return runs < RUNS_FOR_RANKING_MAX && jobs < JOBS_MAX && isUncertain(rank(deciding))
  }
  const playNext = async (one: Played): Promise<Played> => {
    const totals = await playRun(one.changed, runs, run)
    done += 1
    onProgress?.(done, applicable.length * (wanted ?? Math.max(inRound, runs + 1)))
    return { ...one, totals: addTotals(one.totals, totals) }
  }
  do {
    played = await Promise.all(played.map(playNext))
    runs += 1
  } while (needsMore())
  return { played, runs }
}
