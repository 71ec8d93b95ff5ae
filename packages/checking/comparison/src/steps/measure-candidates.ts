/** Turns a candidate into a row with its sample and its lag limit. Each candidate is measured at most once. */

import type { Candidate } from './choose-candidates.ts'
import { applyGaps, type Evidence } from '../evidence/gaps.ts'
import { findLagLimit, findLimitOfOneJob } from '../lag-limits/lag-limit.ts'
import type { LagLimit } from '../lag-limits/search-lags.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { countOutdated } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import type { Measuring } from '../recommending/shortlist.ts'
import type { Samples } from './simulate-candidates.ts'
import type { Workload } from '../workloads/workload.ts'

interface MeasuringInputs {
  readonly samples: Samples
  /** The shortlist needs the evidence, because an unconfirmed candidate cannot rule out the others. */
  readonly evidence: Evidence
  readonly simulate: RunWorkload
}

export function createMeasuring(
  workload: Workload,
  { samples, evidence, simulate }: MeasuringInputs,
): Measuring<Candidate> {
  const search = { jobTime: dryRun(workload).time, run: simulate }
  const measureOnce = async (candidate: Candidate): Promise<ComparedMitigation> => {
    const { mitigation, changed } = candidate
    const totals = await samples.getTotals(candidate)
    const allowsStale = countOutdated(totals) > 0
    const found = totals.failed > 0 ? { limit: null } : await findLagLimit(changed, { ...search, allowsStale })
    const row = { mitigation, totals, ...found }
    return applyGaps(row, workload, evidence)
  }
  const rows = new Map<Candidate, ComparedMitigation>()
  const bounds = new Map<Candidate, LagLimit>()
  // A sample only grows, so a repeated preview would otherwise include later runs, and change the shortlist.
  const previews = new Map<string, ReturnType<Samples['preview']>>()
  return {
    async measure(candidate) {
      const row = rows.get(candidate) ?? (await measureOnce(candidate))
      rows.set(candidate, row)
      return row
    },
    async screen(candidate, isEnough) {
      const bound = bounds.get(candidate) ?? (await findLimitOfOneJob(candidate.changed, search, isEnough))
      bounds.set(candidate, bound)
      return bound
    },
    preview(candidate, runs) {
      const key = `${candidate.mitigation.name} ${runs}`
      const times = previews.get(key) ?? samples.preview(candidate, runs)
      previews.set(key, times)
      return times
    },
  }
}
