/**
 * The verdict of a run: `fail` if an invariant is violated; otherwise `inconclusive` if a request needed what is not
 * simulated; otherwise `fail` if a step fails; otherwise `inconclusive` if a condition of `must_happen` does not hold,
 * nothing was sent, or the scenario has neither clients nor expectations; otherwise `threshold-missed` or `pass`.
 */

import type { InvariantResult } from '@fourtwelve/checker'
import { isWithinLimit, type Threshold, type CountCondition } from '../model/metric-expression.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import type { ScenarioRun } from './scenario.ts'
import type { Scenario } from '../model/scenario.ts'

export type Verdict = 'pass' | 'fail' | 'inconclusive' | 'threshold-missed'

export interface ConditionResult {
  /** The condition as the file states it. */
  readonly text: string
  /** The measured value, which is a count, a rate from 0 to 1, or a time in microseconds. */
  readonly value: number
  readonly holds: boolean
}

export interface RunEvaluation {
  readonly verdict: Verdict
  readonly invariants: readonly InvariantResult[]
  readonly thresholds: readonly ConditionResult[]
  readonly mustHappen: readonly ConditionResult[]
}

export function evaluateRun(
  scenario: Scenario,
  run: ScenarioRun,
  invariants: readonly InvariantResult[],
  isLive: boolean,
): RunEvaluation {
  const { expect } = scenario
  const checked = invariants.filter(({ name }) => !expect.ignoredInvariants.includes(name))
  const thresholds = ((isLive ? expect.liveThresholds : null) ?? expect.thresholds).map((item) =>
    checkThreshold(item, run.measurements),
  )
  const mustHappen = expect.mustHappen.map((item) => checkCount(item, run.measurements))
  const evaluation = { invariants: checked, thresholds, mustHappen }
  return { ...evaluation, verdict: verdictOf(scenario, run, evaluation) }
}

function verdictOf(
  { clients }: Scenario,
  { steps, measurements }: ScenarioRun,
  { invariants, thresholds, mustHappen }: Omit<RunEvaluation, 'verdict'>,
): Verdict {
  if (invariants.some(({ verdict }) => verdict === 'violated')) return 'fail'
  if (measurements.unsupported().length > 0) return 'inconclusive'
  if (steps.some(({ verdict }) => verdict === 'fail')) return 'fail'
  // A scenario with clients needs no expectations, because the user may only want their statistics.
  const hasPurpose =
    clients.length + mustHappen.length + thresholds.length > 0 || steps.some(({ verdict }) => verdict === 'pass')
  if (!hasPurpose || measurements.counts().operations === 0) return 'inconclusive'
  if (!mustHappen.every(({ holds }) => holds)) return 'inconclusive'
  return thresholds.every(({ holds }) => holds) ? 'pass' : 'threshold-missed'
}

function checkThreshold(
  { text, metric, aggregate, comparator, limit }: Threshold,
  measurements: Measurements,
): ConditionResult {
  const value = measurements.valueOfWhole(metric, aggregate)
  return { text, value, holds: isWithinLimit(value, comparator, limit) }
}

function checkCount({ text, metric, comparator, limit }: CountCondition, measurements: Measurements): ConditionResult {
  const value = measurements.valueOfWhole(metric, { kind: 'count' })
  return { text, value, holds: isWithinLimit(value, comparator, limit) }
}
