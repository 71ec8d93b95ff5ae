/** Checks the thresholds and the must-happen conditions of a scenario against the measurements of a run. */

import type { InvariantResult } from '@fourtwelve/checker'
import { isWithinLimit, type Threshold } from '../model/metric-expression.ts'
import { METRICS } from '../model/metrics.ts'
import { getWrittenName } from '../model/situation.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import { listUncountedJobs, type JobGroup } from '../evaluate/wrong-jobs.ts'
import type { ScenarioRun } from './scenario.ts'
import type { Scenario } from '../model/scenario.ts'

export interface ConditionResult {
  /** The condition as the file states it. */
  readonly text: string
  /** The measured value, which is a count, a rate from 0 to 1, or a time in microseconds. */
  readonly value: number
  readonly holds: boolean
  /** This field is set if the condition holds only because the run has no job or request that it is about. */
  readonly unchecked?: 'no-jobs' | 'no-requests'
}

export interface RunEvaluation {
  readonly invariants: readonly InvariantResult[]
  readonly thresholds: readonly ConditionResult[]
  readonly mustHappen: readonly ConditionResult[]
  /** These jobs failed or read a stale value, and the file does not allow for them. */
  readonly uncounted: readonly JobGroup[]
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
  const thresholds = listThresholds(scenario, isLive)
  return {
    invariants: checked,
    thresholds: thresholds.map(check),
    mustHappen: expect.mustHappen.map((item) => check({ ...item, aggregate: { kind: 'count' } })),
    uncounted: listUncountedJobs(scenario, run.measurements, thresholds),
  }
}

export const listThresholds = ({ expect }: Scenario, isLive: boolean): readonly Threshold[] =>
  (isLive ? expect.liveThresholds : null) ?? expect.thresholds

type Condition = Omit<Threshold, 'reference'>

function checkCondition(condition: Condition, scenario: Scenario, measurements: Measurements): ConditionResult {
  const { text, metric, aggregate, comparator, limit } = condition
  const value = measurements.valueOfWhole(metric, aggregate)
  if (!isWithinLimit(value, comparator, limit)) return { text, value, holds: false }
  const unchecked = findEmptySample(condition, scenario, measurements)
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
