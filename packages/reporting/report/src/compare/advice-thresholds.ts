/** Says how the file's thresholds have affected the recommendation. */

import {
  isBaseline,
  missesThreshold,
  type ComparedMitigation,
  type Recommendation,
  type Workload,
} from '@fourtwelve/comparison'
import { joinWords } from '@fourtwelve/text'
import { formatCondition } from '@fourtwelve/verdict'
import type { ComparisonReport } from './comparison-report.ts'

export const listMissedThresholds = ({ inRun }: ComparedMitigation): readonly string[] =>
  inRun?.missed.map(({ text }) => text) ?? []

const describeMisses = ({ inRun }: ComparedMitigation, workload: Workload): string =>
  joinWords(
    (inRun?.missed ?? []).map(({ text, value }) =>
      value === null
        ? `${text} (in a repeat of the run)`
        : `${text} (got ${formatCondition(workload, { text, value })})`,
    ),
  )

/** Names the thresholds that the jobs miss without a mitigation, if a change is recommended. */
export function explainTodaysMiss({ results, scenario }: ComparisonReport, { best }: Recommendation): string {
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  if (today === undefined || today === best || !missesThreshold(today)) return ''
  return `Without a change, the jobs miss ${describeMisses(today, scenario)}.`
}

/** Names the thresholds that the recommendation is not known to meet. The text is empty if there are none. */
export function describeOpenThresholds(
  { results, scenario }: ComparisonReport,
  { best, verdict }: Recommendation,
): string {
  if (missesThreshold(best)) {
    if (verdict !== 'safe') return `This misses the file's ${joinWords(listMissedThresholds(best))}.`
    const others = results.length > 1 ? ' Of the choices that you can use here, no safe one meets all thresholds.' : ''
    return `The jobs still miss the file's ${describeMisses(best, scenario)}.${others}`
  }
  const unchecked = best.inRun?.unchecked ?? []
  return unchecked.length === 0
    ? ''
    : `The file's ${joinWords(unchecked)} may be missed, which a short run cannot show: check with run --mitigation ${best.mitigation.name}.`
}
