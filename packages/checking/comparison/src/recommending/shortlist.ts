/**
 * Simulates only the mitigations that can appear in the advice. Until a mitigation is simulated, it is assumed to have
 * the best result that is still possible. If even that result loses to a mitigation that is safe without a drawback,
 * the real result would lose too, so its simulation is skipped.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { IsEnough, LagLimit } from '../lag-limits/search-lags.ts'
import { findObstacle, isAlwaysShown, isBaseline, type Mitigation } from '../mitigations/mitigation.ts'
import { rank } from './rank.ts'
import { isSafeWithoutDrawback, judge, recommend, type ComparedMitigation, type RecommendOptions } from './recommend.ts'
import { NO_JOBS, type JobTotals } from '../measuring/results.ts'
import type { Workload } from '../workloads/workload.ts'

export interface Measuring<Candidate> {
  /** Simulates the whole sample, and finds the lag limit. */
  measure(candidate: Candidate): Promise<ComparedMitigation>
  /**
   * Simulates only a few schedules, and returns an upper bound of the lag limit. The bound fails `isEnough` if one
   * of those schedules does. Every call for a candidate passes the same condition.
   */
  screen(candidate: Candidate, isEnough: IsEnough): Promise<LagLimit>
  /**
   * Simulates the first runs, and returns a time for each job of the sample, with 0 where it is unknown. Null means
   * that all runs must be simulated.
   */
  preview(candidate: Candidate, runs: number): Promise<readonly Micros[] | null>
}

export interface Shortlist {
  readonly measured: readonly ComparedMitigation[]
  /** The rows of the candidates that were not measured, each with the best result that it could still have. */
  readonly assumed: readonly ComparedMitigation[]
}

interface Assumed extends ComparedMitigation {
  /** The number of measurements so far: the screening, then one run after the other. */
  readonly steps: number
}

const isAssumed = (result: ComparedMitigation): result is Assumed => 'steps' in result

/** Jobs that all succeed and cause no work. */
const assumePerfect = (times: readonly Micros[]): JobTotals => ({ ...NO_JOBS, jobs: times.length, times })

/** Returns measured results only, in the order of `candidates`. */
export async function measureShortlist<Candidate extends { readonly mitigation: Mitigation }>(
  candidates: readonly Candidate[],
  workload: Workload,
  measuring: Measuring<Candidate>,
  isBrief: boolean = false,
): Promise<readonly ComparedMitigation[]> {
  return (await settleChoices(candidates, workload, measuring, { isBrief })).measured
}

/** Measures candidates until no choice that `recommend` makes with these options depends on an assumed result. */
export async function settleChoices<Candidate extends { readonly mitigation: Mitigation }>(
  candidates: readonly Candidate[],
  workload: Workload,
  { measure, screen, preview }: Measuring<Candidate>,
  options: RecommendOptions,
): Promise<Shortlist> {
  const learnMore = async (candidate: Candidate, assumed: Assumed): Promise<Assumed | ComparedMitigation> => {
    const next = { ...assumed, steps: assumed.steps + 1 }
    if (assumed.steps === 0)
      return { ...next, limit: await screen(candidate, (limit) => judge({ ...assumed, limit }, workload) === 'safe') }
    const times = await preview(candidate, assumed.steps)
    return times === null ? measure(candidate) : { ...next, totals: assumePerfect(times) }
  }
  let rows = candidates.map((candidate) => {
    const best: Assumed = {
      mitigation: candidate.mitigation,
      totals: assumePerfect([micros(0)]),
      limit: 'any',
      steps: 0,
    }
    return { candidate, result: best as ComparedMitigation }
  })
  for (;;) {
    const results = rows.map(({ result }) => result)
    const { leading, needed } = findOpen(results, workload, options)
    if (leading.size + needed.size === 0)
      return { measured: results.filter((result) => !isAssumed(result)), assumed: results.filter(isAssumed) }
    rows = await Promise.all(
      rows.map(async ({ candidate, result }) => {
        if (needed.has(result)) return { candidate, result: await measure(candidate) }
        return {
          candidate,
          result: isAssumed(result) && leading.has(result) ? await learnMore(candidate, result) : result,
        }
      }),
    )
  }
}

/**
 * Finds what to measure next. `leading` win a choice with their assumed result, and `needed` must be measured in full.
 */
function findOpen(
  results: readonly ComparedMitigation[],
  workload: Workload,
  options: RecommendOptions,
): Readonly<Record<'leading' | 'needed', ReadonlySet<ComparedMitigation>>> {
  const leading = new Set<ComparedMitigation>()
  const isShown = ({ mitigation }: ComparedMitigation): boolean =>
    isBaseline(mitigation) || (isAlwaysShown(mitigation) && findObstacle(mitigation, workload) === null)
  const needed = new Set<ComparedMitigation>(results.filter((result) => isShown(result) && isAssumed(result)))
  if (needed.size > 0) return { leading, needed }
  const onChoice: RecommendOptions['onChoice'] = (among, chosen, dependsOnEarlier, assumedWorkload) => {
    if (dependsOnEarlier && leading.size + needed.size > 0) return
    const [winner] = chosen
    for (const result of chosen.filter(isAssumed)) leading.add(result)
    if (winner !== undefined && !chosen.some(isAssumed) && !isSafeWithoutDrawback(winner, assumedWorkload))
      for (const result of among.filter(isAssumed)) needed.add(result)
  }
  recommend(rank(results), workload, { ...options, onChoice })
  return { leading, needed }
}
