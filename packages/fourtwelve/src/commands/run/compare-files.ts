/** Compares the files of `run` with a baseline, one after the other. */

import type { Finding } from '@fourtwelve/checker'
import {
  compareWithBaseline,
  isCompared,
  listBaselineFindings,
  takeSample,
  type Baseline,
  type Origin,
  type RunReport,
} from '@fourtwelve/verdict'

export type CompareFile = (
  file: string,
  report: RunReport,
  origin: Origin,
) => Pick<RunReport, 'baseline'> & { readonly findings: readonly Finding[] }

/** A new file must not fail a pull request, so only the last file is inconclusive if none could be compared. */
export function startComparing(saved: Baseline | null, files: readonly string[]): CompareFile {
  let hasCompared = false
  return (file, report, origin) => {
    if (saved === null) return { findings: [] }
    const { name } = report.scenario
    // The path decides only among scenarios with the same name, so that the baseline may come from another directory.
    const isOfOther =
      saved.rows?.some(({ keys }) => keys[0] === name && files.some((other) => other !== file && other === keys[1])) ===
      true
    const row = { keys: [name, file], origin, sample: takeSample(report) }
    const baseline = compareWithBaseline(saved, row, (key) => (key === 0 ? files.length > 1 : isOfOther))
    hasCompared ||= isCompared(baseline)
    return { baseline, findings: listBaselineFindings(baseline, hasCompared || file !== files.at(-1)) }
  }
}
