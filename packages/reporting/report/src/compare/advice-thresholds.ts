/** Says how the file's thresholds have affected the recommendation. */

import {
  isBaseline,
  jobTime,
  missesThreshold,
  type ComparedMitigation,
  type Recommendation,
  type Workload,
} from '@fourtwelve/comparison'
import { isUpperLimit } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { formatCondition } from '@fourtwelve/verdict'
import type { ComparisonReport } from './comparison-report.ts'

export const listMissedThresholds = ({ inRun }: ComparedMitigation): readonly string[] =>
  inRun?.missed.map(({ text }) => text) ?? []

/**
 * Returns whether a row is known to miss a threshold. `run` judges only the rows that the advice names. For the others,
 * the sample of the comparison shows only whether a percentile of the job time is too high.
 */
export const showsMiss = (result: ComparedMitigation, { expect }: Workload): boolean =>
  result.inRun === undefined
    ? expect.thresholds.some((threshold) => {
        const { metric, aggregate, limit } = threshold
        if (metric.name !== 'job_time' || metric.client !== null || aggregate.kind !== 'percentile') return false
        return isUpperLimit(threshold) && (jobTime(result.totals, aggregate.percent) ?? 0) > limit
      })
    : missesThreshold(result)

/** Returns whether a row without failed or stale jobs may miss a threshold that was not checked for it. */
export const mayMiss = ({ inRun }: ComparedMitigation, { expect }: Workload): boolean =>
  inRun === undefined
    ? expect.thresholds.some(({ metric }) => !metric.name.endsWith('_jobs'))
    : inRun.unchecked.length > 0

const describeMisses = ({ inRun }: ComparedMitigation, workload: Workload): string =>
  joinWords(
    (inRun?.missed ?? []).map(({ text, value }) =>
      value === null
        ? `${text} (in an unlucky or a longer run)`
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
