/** Says why the figures of `compare` do not hold. The command then exits with 2. */

import { explainFailuresWithoutLag, explainInvalidTotals } from '@fourtwelve/comparison'
import type { ComparisonReport } from './comparison-report.ts'

export function explainInvalidComparison(report: ComparisonReport): readonly string[] {
  const { failsWithoutLag, results, scenario, liveWarnings = [] } = report
  if (failsWithoutLag !== null) return [explainFailuresWithoutLag(failsWithoutLag, scenario)]
  return [...new Set(results.flatMap(({ totals }) => explainInvalidTotals(totals))), ...liveWarnings]
}
