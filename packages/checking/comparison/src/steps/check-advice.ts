/**
 * Applies the checks that take too long for every row to the rows that the advice names. A row counts as passing until
 * it is checked. If it fails, the advice is chosen again, and may then name a row that is not checked yet.
 */

import type { CheckedRows } from './find-limits.ts'
import type { Mitigation } from '../mitigations/mitigation.ts'
import type { CheckInRun } from '../recommending/run-check.ts'
import { judge, listNamedResults, recommend, type ComparedMitigation } from '../recommending/recommend.ts'
import type { Workload } from '../workloads/workload.ts'

type Results = readonly ComparedMitigation[]

export interface AdviceChecks {
  /** Returns the row with a lower limit if the file's own jobs refute its limit, and otherwise the row itself. */
  readonly testLimit: (row: ComparedMitigation) => Promise<ComparedMitigation>
  readonly checkInRun?: CheckInRun | undefined
  /** Whether `testLimit` applies to all rows, and not only to the recommended one. */
  readonly testsEveryLimit: boolean
  readonly isBrief: boolean
}

/**
 * Each mitigation can cause the advice to be chosen again at most twice: once if a test lowers the lag up to which it
 * is safe, and once if `run` fails with it.
 */
const ROUNDS_PER_CANDIDATE = 2

/** `findRows` returns the rows of up to `candidateCount` mitigations, and uses the checked rows that it is given. */
export async function checkAdvice(
  findRows: (checked: CheckedRows) => Promise<Results>,
  candidateCount: number,
  workload: Workload,
  { testLimit, checkInRun, testsEveryLimit, isBrief }: AdviceChecks,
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
  const findFaults = async (rows: Results): Promise<boolean> => {
    if (checkInRun === undefined) return false
    let hasFault = false
    for (const row of rows.filter(({ inRun }) => inRun === undefined)) {
      const { mitigation, totals } = row
      const isSaidToWork = ['safe', 'no-margin'].includes(judge(row, workload))
      if (!isSaidToWork && workload.expect.thresholds.length === 0) continue
      const inRun = await checkInRun(mitigation)
      const isRefuted = isSaidToWork && inRun.harmsJobs
      checked.set(
        mitigation,
        isRefuted ? { mitigation, totals, inRun, limit: null, weakness: 'run' } : { ...row, inRun },
      )
      hasFault ||= isRefuted || inRun.missed.length > 0
    }
    return hasFault
  }
  for (let round = 0; round <= ROUNDS_PER_CANDIDATE * candidateCount; round += 1) {
    const results = await findRows(checked)
    const recommendation = recommend(results, workload, { isBrief })
    const named = recommendation === null ? [] : [...listNamedResults(recommendation), recommendation.outOfReach]
    if (await lowerLimits(results.filter((row) => testsAll || row === recommendation?.best))) continue
    if (await findFaults(results.filter((row) => named.includes(row)))) continue
    return results.map((row) => checked.get(row.mitigation) ?? row)
  }
  throw new Error(`the advice still changed after every check of its ${candidateCount} candidates`)
}
