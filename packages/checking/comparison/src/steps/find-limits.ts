/** Completes the rows of the candidates with their lag limits, and with the check of the file's thresholds. */

import type { Candidate } from './choose-candidates.ts'
import { rank } from '../recommending/rank.ts'
import { missesThreshold, recommend, type ComparedMitigation } from '../recommending/recommend.ts'
import { measureShortlist, type Measuring } from '../recommending/shortlist.ts'
import type { Workload } from '../workloads/workload.ts'
import type { ThresholdCheck } from '../recommending/check-thresholds.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'

interface LimitInputs {
  readonly measuring: Measuring<Candidate>
  readonly onlyMain: boolean
  readonly isBrief: boolean
  /** `check` judges a mitigation by the file's thresholds. It is null if the file has no upper limit. */
  readonly check: ((mitigation: Mitigation) => Promise<ThresholdCheck>) | null
}

/** Returns the rows, with the fewest failed jobs first. */
export async function findLimits(
  candidates: readonly Candidate[],
  workload: Workload,
  { measuring, onlyMain, isBrief, check }: LimitInputs,
): Promise<readonly ComparedMitigation[]> {
  const checkedRows = new Map<Mitigation, ComparedMitigation>()
  const measure = async (candidate: Candidate): Promise<ComparedMitigation> =>
    checkedRows.get(candidate.mitigation) ?? measuring.measure(candidate)
  // A row counts as meeting the thresholds until it is checked. Each further round follows a newly found miss, so there
  // is at most one round for each candidate.
  for (;;) {
    const results = rank(
      await (onlyMain
        ? measureShortlist(candidates, workload, { ...measuring, measure }, isBrief)
        : Promise.all(candidates.map(measure))),
    )
    if (check === null) return results
    const { best, keepsReads, whenBusy } = recommend(results, workload, { isBrief }) ?? {}
    let hasNewMiss = false
    for (const row of results.filter(
      (one) => one.thresholds === undefined && [best, keepsReads, whenBusy].includes(one),
    )) {
      const checked = { ...row, thresholds: await check(row.mitigation) }
      checkedRows.set(row.mitigation, checked)
      hasNewMiss ||= missesThreshold(checked)
    }
    if (!hasNewMiss) return results.map((row) => checkedRows.get(row.mitigation) ?? row)
  }
}
