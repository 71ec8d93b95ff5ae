/** Finds the thresholds that confuse a percentage with a share from 0 to 1. */

import { hasImpossibleRate, type Threshold } from '../model/metric-expression.ts'
import type { Scenario } from '../model/scenario.ts'
import type { Finding, Path } from '../problems/problem.ts'

export const findThresholdWarnings = ({ expect }: Scenario): readonly Finding[] => [
  ...findIn(expect.thresholds, ['expect', 'thresholds']),
  ...findIn(expect.liveThresholds ?? [], ['expect', 'live', 'thresholds']),
]

const findIn = (thresholds: readonly Threshold[], path: Path): readonly Finding[] =>
  thresholds.flatMap((threshold): Finding[] => {
    const message = explainMistake(threshold)
    return message === null ? [] : [{ path: [...path, threshold.reference], at: 'value', message, suggestion: null }]
  })

function explainMistake(threshold: Threshold): string | null {
  const { text, aggregate, comparator, limit } = threshold
  if (hasImpossibleRate(threshold))
    return `"${text}" is outside the range of a rate, 0 to 1 or 100%: write rate${comparator}${limit > 1 && limit <= 100 ? limit : 5}%`
  if (aggregate.kind !== 'percentile' || aggregate.percent >= 1) return null
  const { percent } = aggregate
  return `p(${percent}) covers only the fastest ${percent}%: write ${percent === 0 ? 'min' : `p(${Number(`${percent}e2`)})`}`
}
