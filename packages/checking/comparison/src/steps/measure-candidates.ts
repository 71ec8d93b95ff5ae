/** Turns a candidate into a row with its sample and its lag limit. Each candidate is measured and tested once. */

import { getOrCreate } from '@fourtwelve/protocol'
import type { AdviceChecks } from './check-advice.ts'
import type { Candidate } from './choose-candidates.ts'
import { applyGaps, type Evidence } from '../evidence/gaps.ts'
import { findLagLimit, findLimitOfOneJob } from '../lag-limits/lag-limit.ts'
import type { FoundLimit, LimitSearch } from '../lag-limits/limit-test.ts'
import { testOwnJobs } from '../lag-limits/own-jobs.ts'
import type { LagLimit } from '../lag-limits/search-lags.ts'
import { countOutdated } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'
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

/** The result of a search for a limit, before the gaps of an audit log are applied to it. */
interface SearchedLimit {
  readonly changed: Workload
  readonly found: FoundLimit
  readonly search: LimitSearch
  /** The limit after the test with the file's own jobs, once that test has begun. */
  tested?: Promise<FoundLimit>
}

export function createMeasuring(
  workload: Workload,
  { samples, evidence, simulate }: MeasuringInputs,
): Measuring<Candidate> & Pick<AdviceChecks, 'testLimit'> {
  const search = { run: simulate }
  const searches = new Map<Mitigation, SearchedLimit>()
  const measureOnce = async (candidate: Candidate): Promise<ComparedMitigation> => {
    const { mitigation, changed } = candidate
    const totals = await samples.getTotals(candidate)
    if (totals.failed > 0) return applyGaps({ mitigation, totals, limit: null }, workload, evidence)
    const ofRow = { ...search, allowsStale: countOutdated(totals) > 0 }
    const found = await findLagLimit(changed, ofRow)
    // `testLimit` skips the built-in jobs, because this package's own tests confirm their limits.
    if (workload.isBuiltIn !== true) searches.set(mitigation, { changed, found, search: ofRow })
    return applyGaps({ mitigation, totals, ...found }, workload, evidence)
  }
  const rows = new Map<Candidate, ComparedMitigation>()
  const bounds = new Map<Candidate, LagLimit>()
  // Previews are cached, because a sample grows. A repeated preview would include later runs, and change the shortlist.
  const previews = new Map<string, ReturnType<Samples['preview']>>()
  return {
    async measure(candidate) {
      const row = rows.get(candidate) ?? (await measureOnce(candidate))
      rows.set(candidate, row)
      return row
    },
    async testLimit(row) {
      const { mitigation, totals, inRun, weakness } = row
      const searched = searches.get(mitigation)
      if (searched === undefined || weakness === 'own-jobs' || weakness === 'run') return row
      const found = await (searched.tested ??= testOwnJobs(searched.changed, searched.found, searched.search))
      if (found === searched.found) return row
      return applyGaps({ mitigation, totals, ...found, ...(inRun && { inRun }) }, workload, evidence)
    },
    async screen(candidate, isEnough) {
      const bound = bounds.get(candidate) ?? (await findLimitOfOneJob(candidate.changed, search, isEnough))
      bounds.set(candidate, bound)
      return bound
    },
    preview(candidate, runs) {
      const key = `${candidate.mitigation.name} ${runs}`
      return getOrCreate(previews, key, () => samples.preview(candidate, runs))
    },
  }
}
