/**
 * The verdict of a run: `fail` if an invariant is violated; otherwise `inconclusive` if a request needed what is not
 * simulated; otherwise `fail` if a step fails; otherwise `inconclusive` if a condition of `must_happen` does not hold,
 * nothing was sent, or the scenario has neither clients nor expectations; otherwise `threshold-missed` or `pass`.
 */

import type { InvariantResult } from '@fourtwelve/checker'
import { checksNothing, isWithinLimit, type Threshold } from '../model/metric-expression.ts'
import { METRICS } from '../model/metrics.ts'
import { getWrittenName } from '../model/situation.ts'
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
  /**
   * Set if the condition holds without having checked anything. Either its limit is a rate outside the range from 0 to
   * 1, or the run has none of the jobs or requests that it is about.
   */
  readonly unchecked?: 'impossible-rate' | 'no-jobs' | 'no-requests'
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
  const check = (condition: Condition): ConditionResult => checkCondition(condition, scenario, run.measurements)
  const thresholds = ((isLive ? expect.liveThresholds : null) ?? expect.thresholds).map(check)
  const mustHappen = expect.mustHappen.map((item) => check({ ...item, aggregate: { kind: 'count' } }))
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

type Condition = Omit<Threshold, 'reference'>

function checkCondition(condition: Condition, scenario: Scenario, measurements: Measurements): ConditionResult {
  const { text, metric, aggregate, comparator, limit } = condition
  const value = measurements.valueOfWhole(metric, aggregate)
  if (!isWithinLimit(value, comparator, limit)) return { text, value, holds: false }
  const unchecked = checksNothing(condition) ? 'impossible-rate' : findEmptySample(condition, scenario, measurements)
  return { text, value, holds: true, ...(unchecked === null ? {} : { unchecked }) }
}

function findEmptySample(
  { metric: { name, client }, comparator }: Condition,
  { clients }: Scenario,
  measurements: Measurements,
): 'no-jobs' | 'no-requests' | null {
  if (name === 'write_outage') return measurements.hasWrites() ? null : 'no-requests'
  // A condition such as `jobs == 0` or `requests == 0` checks something even if the run has no jobs or requests.
  const countsSample = name === 'jobs' || (METRICS[name].kind === 'counter' && comparator === '==')
  if (countsSample || !METRICS[name].perClient) return null
  const hasNo = (sample: 'jobs' | 'requests'): boolean =>
    measurements.valueOfWhole({ name: sample, client }, { kind: 'count' }) === 0
  const isOfJobs =
    name === 'job_time' || METRICS[name].shareOf === 'jobs' || clients.some((one) => getWrittenName(one) === client)
  if (isOfJobs) return hasNo('jobs') ? 'no-jobs' : null
  return hasNo('requests') ? 'no-requests' : null
}
