/** Completes the rows of the candidates with their lag limits. */

import type { Candidate } from './choose-candidates.ts'
import { rank } from '../recommending/rank.ts'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import { measureShortlist, type Measuring } from '../recommending/shortlist.ts'
import type { Workload } from '../workloads/workload.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'

/** The rows that a check of the advice has corrected or completed. */
export type CheckedRows = ReadonlyMap<Mitigation, ComparedMitigation>

interface LimitInputs {
  readonly measuring: Measuring<Candidate>
  readonly onlyMain: boolean
  readonly isBrief: boolean
}

/** Returns the rows, with the fewest failed jobs first. A candidate with a row in `checked` is not measured. */
export async function findLimits(
  candidates: readonly Candidate[],
  workload: Workload,
  { measuring, onlyMain, isBrief }: LimitInputs,
  checked: CheckedRows = new Map(),
): Promise<readonly ComparedMitigation[]> {
  const measure = async (candidate: Candidate): Promise<ComparedMitigation> =>
    checked.get(candidate.mitigation) ?? measuring.measure(candidate)
  return rank(
    await (onlyMain
      ? measureShortlist(candidates, workload, { ...measuring, measure }, isBrief)
      : Promise.all(candidates.map(measure))),
  )
}
