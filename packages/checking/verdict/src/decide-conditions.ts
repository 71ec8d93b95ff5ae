/** Takes the value of each threshold and must-happen condition from the run that has decided it. */

import { formatDuration } from '@fourtwelve/protocol'
import { isAbsolute, isWithinLimit, type ConditionResult, type Measurements, type Scenario } from '@fourtwelve/scenario'
import type { MeasuredRun, RepeatHarm } from './run-report.ts'
import { formatCondition } from './thresholds/condition-text.ts'
import { listJobLimits, missesLimit } from './thresholds/job-limits.ts'

export interface DecidedCondition extends ConditionResult {
  /** `run` is absent if the first run has decided. */
  readonly run?: 'longer' | 'unlucky'
}

export interface DecidedConditions {
  readonly thresholds: readonly DecidedCondition[]
  readonly mustHappen: readonly DecidedCondition[]
}

/** A count from a longer run is scaled down to the file's number of jobs, and rounded to this many digits. */
const SCALED_COUNT_DIGITS = 4

/** Measures the conditions that a longer run decides. That run has had `scale` times the file's jobs. */
export function measureConditions(
  scenario: Scenario,
  measurements: Measurements,
  scale: number,
  harm: RepeatHarm | null,
): readonly ConditionResult[] {
  const absolute = scenario.expect.thresholds.filter((one) => isAbsolute(one) && one === harm?.threshold)
  const limits = [...listJobLimits(scenario), ...absolute].map((one) => {
    const { text, metric, aggregate } = one
    const value = measurements.valueOfWhole(metric, aggregate)
    const isScaled = aggregate.kind === 'count' && !isAbsolute(one)
    return {
      text,
      value: isScaled ? Number((value / scale).toPrecision(SCALED_COUNT_DIGITS)) : value,
      holds: !missesLimit(one, measurements, scale),
    }
  })
  const happened = scenario.expect.mustHappen.flatMap(({ text, metric, comparator, limit }) => {
    const value = measurements.valueOfWhole(metric, { kind: 'count' })
    return harm === null && isWithinLimit(value, comparator, limit) ? { text, value, holds: true } : []
  })
  return [...limits, ...happened]
}

export function decideConditions({ evaluation, unlucky, longer }: MeasuredRun): DecidedConditions {
  const repeated: readonly DecidedCondition[] = [
    ...(unlucky?.harm?.missed ?? []).map((one) => ({ ...one, run: 'unlucky' as const })),
    ...(longer?.conditions ?? []).map((one) => ({ ...one, run: 'longer' as const })),
  ]
  const decide = (first: ConditionResult): DecidedCondition =>
    first.unchecked === undefined ? (repeated.find(({ text }) => text === first.text) ?? first) : first
  return {
    thresholds: evaluation.thresholds.map(decide),
    mustHappen: evaluation.mustHappen.map((one) => (one.holds ? one : decide(one))),
  }
}

/** Returns a text such as `19.75% in a run of 5m`. */
export function formatDecided({ scenario, longer }: MeasuredRun, condition: DecidedCondition): string {
  const value = formatCondition(scenario, condition)
  if (condition.run === 'unlucky') return `${value} in an unlucky run`
  if (condition.run === undefined || longer === undefined) return value
  const isScaled = listJobLimits(scenario).some(
    ({ text, aggregate }) => text === condition.text && aggregate.kind === 'count',
  )
  return `${value}${isScaled ? ', scaled from' : ' in'} a run of ${formatDuration(longer.duration)}`
}
