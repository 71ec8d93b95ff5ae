/**
 * Applies the checks that take too long for every row to the rows that the advice names. A row counts as passing until
 * it is checked. If it fails, the advice is chosen again, and may then name a row that is not checked yet.
 */

import type { CheckedRows } from './find-limits.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'
import type { ThresholdCheck } from '../recommending/check-thresholds.ts'
import { listNamedResults, missesThreshold, recommend, type ComparedMitigation } from '../recommending/recommend.ts'
import type { Workload } from '../workloads/workload.ts'

type Results = readonly ComparedMitigation[]

export interface AdviceChecks {
  /** Returns the row with a lower limit if the file's own jobs refute its limit, and otherwise the row itself. */
  readonly testLimit: (row: ComparedMitigation) => Promise<ComparedMitigation>
  /** Judges a mitigation by the file's thresholds. The function is null if the file has no upper limit. */
  readonly checkThresholds: ((mitigation: Mitigation) => Promise<ThresholdCheck>) | null
  /** Whether `testLimit` applies to all rows, and not only to the recommended one. */
  readonly testsEveryLimit: boolean
  readonly isBrief: boolean
}

/** The advice is chosen again at most twice for each row: if its limit is lowered, and if it misses a threshold. */
const ROUNDS_PER_CANDIDATE = 2

/** `findRows` returns the rows of up to `candidateCount` mitigations, and uses the checked rows that it is given. */
export async function checkAdvice(
  findRows: (checked: CheckedRows) => Promise<Results>,
  candidateCount: number,
  workload: Workload,
  { testLimit, checkThresholds, testsEveryLimit, isBrief }: AdviceChecks,
): Promise<Results> {
  const checked = new Map<Mitigation, ComparedMitigation>()
  // After one limit is refuted, all rows are tested, because an untested row would otherwise look better.
  let testsAll = testsEveryLimit
  const lowerLimits = async (rows: Results): Promise<boolean> => {
    const lowered = (await Promise.all(rows.map(testLimit))).filter((row) => !rows.includes(row))
    for (const row of lowered) checked.set(row.mitigation, row)
    testsAll ||= lowered.length > 0
    return lowered.length > 0
  }
  const findMisses = async (rows: Results): Promise<boolean> => {
    if (checkThresholds === null) return false
    let hasMiss = false
    for (const row of rows.filter(({ thresholds }) => thresholds === undefined)) {
      const judged = { ...row, thresholds: await checkThresholds(row.mitigation) }
      checked.set(row.mitigation, judged)
      hasMiss ||= missesThreshold(judged)
    }
    return hasMiss
  }
  for (let round = 0; round <= ROUNDS_PER_CANDIDATE * candidateCount; round += 1) {
    const results = await findRows(checked)
    const recommendation = recommend(results, workload, { isBrief })
    const named = recommendation === null ? [] : listNamedResults(recommendation)
    if (await lowerLimits(results.filter((row) => testsAll || row === recommendation?.best))) continue
    if (await findMisses(results.filter((row) => named.includes(row)))) continue
    return results.map((row) => checked.get(row.mitigation) ?? row)
  }
  throw new Error(`the advice still changed after every check of its ${candidateCount} candidates`)
}
