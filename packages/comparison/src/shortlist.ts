/**
 * Measures only the mitigations that can appear in the advice. The others enter the choice with the best result that
 * they could still have. One that loses even so, to a flawless result, would also lose if it were measured.
 */

import { micros } from '@fourtwelve/protocol'
import type { IsEnough, LagLimit } from './lag-limit.ts'
import { isBaseline, type Mitigation } from './mitigation.ts'
import { rank } from './rank.ts'
import { isFlawless, judge, recommend, type ComparedMitigation } from './recommend.ts'
import { NO_JOBS, type JobTotals } from './results.ts'
import type { Workload } from './workload.ts'

interface Measuring<Candidate> {
  /** Plays the sample, and finds the limit. */
  measure(candidate: Candidate): Promise<ComparedMitigation>
  /** Plays only a few unlucky jobs. Returns their limit, or an upper bound of it that `isEnough` rejects. */
  screen(candidate: Candidate, isEnough: IsEnough): Promise<LagLimit>
}

/** One job that takes no time and no work. */
const PERFECT: JobTotals = { ...NO_JOBS, jobs: 1, times: [micros(0)] }

const assumeBest = ({ mitigation }: { readonly mitigation: Mitigation }, limit: LagLimit): ComparedMitigation => ({
  mitigation,
  totals: PERFECT,
  limit,
})

const isAssumed = ({ totals }: ComparedMitigation): boolean => totals === PERFECT

/** Returns measured results only, in the order of `candidates`. */
export async function measureShortlist<Candidate extends { readonly mitigation: Mitigation }>(
  candidates: readonly Candidate[],
  workload: Workload,
  { measure, screen }: Measuring<Candidate>,
): Promise<readonly ComparedMitigation[]> {
  let rows = candidates.map((candidate) => ({ candidate, result: assumeBest(candidate, 'any'), isScreened: false }))
  for (;;) {
    const results = rows.map(({ result }) => result)
    const { leading, needed } = findOpen(results, workload)
    if (leading.size + needed.size === 0) return results.filter((result) => !isAssumed(result))
    rows = await Promise.all(
      rows.map(async (row) => {
        const { candidate, result, isScreened } = row
        if (needed.has(result) || (leading.has(result) && isScreened))
          return { ...row, result: await measure(candidate) }
        if (!leading.has(result)) return row
        const isSafe: IsEnough = (limit) => judge(assumeBest(candidate, limit), workload) === 'safe'
        return { candidate, result: assumeBest(candidate, await screen(candidate, isSafe)), isScreened: true }
      }),
    )
  }
}

/** `leading` win a choice with their assumed result. `needed` have to be measured whatever their limit is. */
function findOpen(
  results: readonly ComparedMitigation[],
  workload: Workload,
): Readonly<Record<'leading' | 'needed', ReadonlySet<ComparedMitigation>>> {
  const leading = new Set<ComparedMitigation>()
  const needed = new Set(results.filter((result) => isBaseline(result.mitigation) && isAssumed(result)))
  if (needed.size > 0) return { leading, needed }
  recommend(rank(results), workload, (among, chosen, dependsOnEarlier) => {
    if (dependsOnEarlier && leading.size + needed.size > 0) return
    const [winner] = chosen
    for (const result of chosen.filter(isAssumed)) leading.add(result)
    if (winner !== undefined && !chosen.some(isAssumed) && !isFlawless(winner, workload))
      for (const result of among.filter(isAssumed)) needed.add(result)
  })
  return { leading, needed }
}
