/** Completes the rows of the candidates with their lag limits. */

import type { Candidate } from './choose-candidates.ts'
import { findLagLimit, findLimitOfOneJob, type IsEnough, type LagLimit } from '../lag-limits/lag-limit.ts'
import { rank } from '../recommending/rank.ts'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { countOutdated } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import { measureShortlist } from '../recommending/shortlist.ts'
import type { Samples } from './simulate-candidates.ts'
import { applyGaps, type Evidence } from '../evidence/gaps.ts'
import type { Workload } from '../workloads/workload.ts'

interface LimitInputs {
  readonly samples: Samples
  /** The shortlist needs the evidence, because an unconfirmed candidate cannot rule out the others. */
  readonly evidence: Evidence
  readonly simulate: RunWorkload
  readonly onlyMain: boolean
  readonly isBrief: boolean
}

/** Returns the rows, with the fewest failed jobs first. */
export async function findLimits(
  candidates: readonly Candidate[],
  workload: Workload,
  { samples, evidence, simulate, onlyMain, isBrief }: LimitInputs,
): Promise<readonly ComparedMitigation[]> {
  const search = { jobTime: dryRun(workload).time, run: simulate }
  const measure = async (candidate: Candidate): Promise<ComparedMitigation> => {
    const { mitigation, changed } = candidate
    const totals = await samples.getTotals(candidate)
    const allowsStale = countOutdated(totals) > 0
    const found = totals.failed > 0 ? { limit: null } : await findLagLimit(changed, { ...search, allowsStale })
    const row = { mitigation, totals, ...found }
    return applyGaps(row, workload, evidence)
  }
  if (!onlyMain) return rank(await Promise.all(candidates.map(measure)))
  const screen = (candidate: Candidate, isEnough: IsEnough): Promise<LagLimit> =>
    findLimitOfOneJob(candidate.changed, search, isEnough)
  return rank(await measureShortlist(candidates, workload, { measure, screen, preview: samples.preview }, isBrief))
}
