/**
 * Compares mitigations on one workload. All get the same arrivals, the same lag over time and the same random numbers,
 * so that a difference comes from the mitigation.
 */

import type { Result } from '@fourtwelve/checker'
import { getOrCreate } from '@fourtwelve/protocol'
import { chooseCandidates, type Candidate, type CandidateOptions, type Exclusion } from './steps/choose-candidates.ts'
import type { Evidence } from './evidence/gaps.ts'
import { checkAdvice, type AdviceChecks } from './steps/check-advice.ts'
import { checkEvidence } from './steps/check-evidence.ts'
import { findLimits, type CheckedRows } from './steps/find-limits.ts'
import { findOtherCauses, type OtherCauses } from './steps/find-other-causes.ts'
import { createMeasuring } from './steps/measure-candidates.ts'
import { draftRecommendation } from './steps/draft-recommendation.ts'
import { measureFailover, type Failover } from './steps/read-outage.ts'
import {
  listNamedResults,
  recommend,
  type ComparedMitigation,
  type Recommendation,
  type RecommendOptions,
} from './recommending/recommend.ts'
import type { Measuring } from './recommending/shortlist.ts'
import type { RunWorkload } from './measuring/sample.ts'
import { hasEqualJobs, simulateCandidates, type SampleOptions } from './steps/simulate-candidates.ts'
import type { Workload } from './workloads/workload.ts'
import type { CheckInRun } from './recommending/run-check.ts'
import { explainFailuresWithoutLag, explainInvalidTotals, judgeFigures } from './judge-figures.ts'
import type { Mitigation } from './mitigations/mitigation.ts'

export interface Comparison extends Evidence, OtherCauses {
  /** Unless `result` is a pass, the figures are not valid, so no mitigation counts as safe and none is recommended. */
  readonly result: Result
  /** The result with the fewest failed jobs comes first. */
  readonly results: readonly ComparedMitigation[]
  readonly notApplicable: readonly Exclusion[]
  /** The number of runs for each mitigation. Their seeds count up from the seed of the scenario. */
  readonly runs: number
  /** The recommendation is null if the figures are not valid, or if `recommend` has no result to choose from. */
  readonly recommendation: Recommendation | null
  /** The cost of a failover is null if there is no recommendation or no standby. */
  readonly failover: Failover | null
}

interface CompareOptions extends CandidateOptions, SampleOptions, Pick<RecommendOptions, 'isBrief'> {
  /** Tests the limits of all rows with the file's own jobs, and not only that of the recommended row. */
  readonly testsEveryLimit?: boolean
  /** Runs a workload in simulated time, for lags that would take minutes on a live cluster. The default is `run`. */
  readonly simulate?: RunWorkload
  /** Checks a mitigation as `run --mitigation` would. It is called for each mitigation that the advice would name. */
  readonly checkInRun?: CheckInRun | undefined
  /** Returns sentences that say why the measured figures are not valid, such as that the machine was overloaded. */
  readonly explainInvalidRuns?: (() => readonly string[]) | undefined
}

/** `draft` and `complete` share their measurements, so `complete` simulates only what the draft lacks. */
interface StartedComparison {
  /**
   * Returns a comparison with the same brief advice as the complete one, but with only its first alternatives. Returns
   * null if the other alternatives could change more than that.
   */
  draft(): Promise<Comparison | null>
  complete(): Promise<Comparison>
}

/** Throws GivenError if Vault rejects the `given` data. */
export async function compareMitigations(workload: Workload, options: CompareOptions): Promise<Comparison> {
  return (await prepareComparison(workload, options)).complete()
}

/** Throws GivenError if Vault rejects the `given` data. */
export async function startComparison(workload: Workload, options: CompareOptions): Promise<StartedComparison> {
  const { candidates, measuring, checkInRun, conclude, complete } = await prepareComparison(workload, options)
  return {
    complete,
    async draft() {
      // A file with thresholds needs the complete comparison, because thresholds can change the advice. So does a file
      // whose samples differ in size, because the report states the smallest size among all mitigations.
      if (workload.expect.thresholds.length > 0 || !hasEqualJobs(workload)) return null
      const draft = await draftRecommendation(candidates, workload, measuring)
      if (draft === null) return null
      const { best } = draft.recommendation
      if ((await measuring.testLimit(best)) !== best) return null
      for (const { mitigation } of listNamedResults(draft.recommendation))
        if ((await checkInRun?.(mitigation))?.harmsJobs === true) return null
      const comparison = await conclude(draft.results, draft.recommendation)
      return comparison.result.verdict === 'pass' ? comparison : null
    },
  }
}

interface PreparedComparison {
  readonly candidates: readonly Candidate[]
  readonly measuring: Measuring<Candidate> & Pick<AdviceChecks, 'testLimit'>
  readonly checkInRun: CheckInRun | undefined
  readonly conclude: (results: Comparison['results'], chosen: Recommendation | null) => Promise<Comparison>
  readonly complete: () => Promise<Comparison>
}

/** Simulates the first samples. Keep drafts out of this function, so that the playground can leave out their code. */
async function prepareComparison(workload: Workload, options: CompareOptions): Promise<PreparedComparison> {
  const { simulate = options.run, onlyMain = false, isBrief = false, testsEveryLimit = false } = options
  const { candidates, notApplicable } = chooseCandidates(workload, options)
  const samples = await simulateCandidates(candidates, workload, options)
  const evidence = await checkEvidence(workload, samples)
  const checks = new Map<Mitigation, ReturnType<CheckInRun>>()
  const { checkInRun: check } = options
  const checkInRun: CheckInRun | undefined = check && ((one) => getOrCreate(checks, one, () => check(one)))
  const measuring = createMeasuring(workload, { samples, evidence, simulate })
  const findRows = (checked: CheckedRows): Promise<Comparison['results']> =>
    findLimits(candidates, workload, { measuring, onlyMain, isBrief }, checked)
  const conclude: PreparedComparison['conclude'] = async (results, chosen) => {
    const otherCauses = await findOtherCauses(results, workload, simulate)
    const { failsWithoutLag } = otherCauses
    const result = judgeFigures(
      failsWithoutLag === null
        ? [...results.flatMap(({ totals }) => explainInvalidTotals(totals)), ...(options.explainInvalidRuns?.() ?? [])]
        : [explainFailuresWithoutLag(failsWithoutLag, workload)],
    )
    const common = { result, notApplicable, runs: samples.runs, ...evidence, ...otherCauses }
    if (result.verdict !== 'pass') {
      const unconfirmed = results.map((row) => ({ ...row, isUnconfirmed: true }))
      return { ...common, results: unconfirmed, recommendation: null, failover: null }
    }
    return {
      ...common,
      results,
      recommendation: chosen,
      failover: chosen && measureFailover(chosen, workload, isBrief),
    }
  }
  return {
    candidates,
    measuring,
    checkInRun,
    conclude,
    async complete() {
      const results = await checkAdvice(findRows, candidates.length, workload, {
        testLimit: measuring.testLimit,
        checkInRun,
        testsEveryLimit,
        isBrief,
      })
      return conclude(results, recommend(results, workload, { isBrief }))
    },
  }
}
