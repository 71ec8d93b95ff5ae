/** Says why the figures of `compare` or `sweep` do not hold. These commands then exit with 2. */

import { findMainError, losesVersionWithoutLag, type JobTotals, type Workload } from '@fourtwelve/comparison'
import { explainJwtDate } from '@fourtwelve/scenario/simulated'
import { count } from '@fourtwelve/text'
import type { ComparisonReport } from './comparison-report.ts'

export const explainInvalidTotals = ({ unsupported, uncheckedStep }: JobTotals): readonly string[] => [
  ...(unsupported.length === 0 ? [] : [`The file needs ${unsupported.join(', ')}, which is not simulated.`]),
  ...(uncheckedStep === undefined
    ? []
    : [`Step ${uncheckedStep} of the file failed, so the jobs may not test what you meant: see \`fourtwelve run\`.`]),
]

/** `totals` are those of a run without lag and faults. */
export function explainFailuresWithoutLag(totals: JobTotals, scenario: Workload): string {
  const cause =
    totals.unsupported.length > 0
      ? `They need ${totals.unsupported.join(', ')}, which is not simulated.`
      : [`Most get ${findMainError(totals)}.`, ...explainJwtDate(Object.keys(totals.rejections))].join(' ')
  const advice =
    findMainError(totals).startsWith('404') && losesVersionWithoutLag(scenario)
      ? 'Later writes can remove the version that a job reads: raise max_versions.'
      : 'Correct the workload first: `run --verbose` shows each request.'
  return `${totals.failed} of ${count(totals.jobs, 'job')} fail even without lag. ${cause} ${advice}`
}

export function explainInvalidComparison(report: ComparisonReport): readonly string[] {
  const { failsWithoutLag, results, scenario, liveWarnings = [] } = report
  if (failsWithoutLag !== null) return [explainFailuresWithoutLag(failsWithoutLag, scenario)]
  return [...new Set(results.flatMap(({ totals }) => explainInvalidTotals(totals))), ...liveWarnings]
}
