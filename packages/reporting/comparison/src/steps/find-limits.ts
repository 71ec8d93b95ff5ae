/** Completes the rows of the candidates with their lag limits, and with the check of the file's thresholds. */

import type { Candidate } from './choose-candidates.ts'
import { findLagLimit, findLimitOfOneJob, type IsEnough, type LagLimit } from '../lag-limits/lag-limit.ts'
import { rank } from '../recommending/rank.ts'
import { missesThreshold, recommend, type ComparedMitigation } from '../recommending/recommend.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { countOutdated } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import { measureShortlist } from '../recommending/shortlist.ts'
import type { Samples } from './simulate-candidates.ts'
import { applyGaps, type Evidence } from '../evidence/gaps.ts'
import type { Workload } from '../workloads/workload.ts'
import type { ThresholdCheck } from '../recommending/check-thresholds.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'

interface LimitInputs {
  readonly samples: Samples
  /** The shortlist needs the evidence, because an unconfirmed candidate cannot rule out the others. */
  readonly evidence: Evidence
  readonly simulate: RunWorkload
  readonly onlyMain: boolean
  readonly isBrief: boolean
  /** `check` judges a mitigation by the file's thresholds. It is null if the file has no upper limit. */
  readonly check: ((mitigation: Mitigation) => Promise<ThresholdCheck>) | null
}

/** Returns the rows, with the fewest failed jobs first. */
export async function findLimits(
  candidates: readonly Candidate[],
  workload: Workload,
  { samples, evidence, simulate, onlyMain, isBrief, check }: LimitInputs,
): Promise<readonly ComparedMitigation[]> {
  const search = { jobTime: dryRun(workload).time, run: simulate }
  const measureOnce = async (candidate: Candidate): Promise<ComparedMitigation> => {
    const { mitigation, changed } = candidate
    const totals = await samples.getTotals(candidate)
    const allowsStale = countOutdated(totals) > 0
    const found = totals.failed > 0 ? { limit: null } : await findLagLimit(changed, { ...search, allowsStale })
    const row = { mitigation, totals, ...found }
    return applyGaps(row, workload, evidence)
  }
  const rows = new Map<Mitigation, ComparedMitigation>()
  const measure = async (candidate: Candidate): Promise<ComparedMitigation> => {
    const row = rows.get(candidate.mitigation) ?? (await measureOnce(candidate))
    rows.set(candidate.mitigation, row)
    return row
  }
  const screen = (candidate: Candidate, isEnough: IsEnough): Promise<LagLimit> =>
    findLimitOfOneJob(candidate.changed, search, isEnough)
  // A row counts as meeting the thresholds until it is checked. Each further round follows a newly found miss, so there
  // is at most one round for each candidate.
  for (;;) {
    const results = rank(
      await (onlyMain
        ? measureShortlist(candidates, workload, { measure, screen, preview: samples.preview }, isBrief)
        : Promise.all(candidates.map(measure))),
    )
    if (check === null) return results
    const { best, keepsReads, whenBusy } = recommend(results, workload, { isBrief }) ?? {}
    let hasNewMiss = false
    for (const row of results.filter(
      (one) => one.thresholds === undefined && [best, keepsReads, whenBusy].includes(one),
    )) {
      const checked = { ...row, thresholds: await check(row.mitigation) }
      rows.set(row.mitigation, checked)
      hasNewMiss ||= missesThreshold(checked)
    }
    if (!hasNewMiss) return results.map((row) => rows.get(row.mitigation) ?? row)
  }
}
