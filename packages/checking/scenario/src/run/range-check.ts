/** Decides whether a passing run has seen enough of its range of lags, and which thresholds depend on the rest. */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { isAbsolute, limitsShare, type Threshold } from '../model/metric-expression.ts'
import { METRICS } from '../model/metrics.ts'
import type { Scenario } from '../model/scenario.ts'
import { getWrittenName } from '../model/situation.ts'
import { listVaryingLags, type LagTrial } from './lag-trials.ts'
import type { ScenarioRun } from './scenario.ts'

export interface RangeCheck {
  /** `needed` is how long jobs must run until the lag has taken all its values. */
  readonly needed: Micros
  /** The `unchecked` thresholds have been judged only at the lags of the first run. */
  readonly unchecked: readonly Threshold[]
  /**
   * The highest lag at which further runs have confirmed the thresholds that a single job can violate. It is null if
   * there were no such runs, or if one of them failed or was cut short.
   */
  readonly checkedUpTo: Micros | null
  readonly failure: RangeFailure | null
}

export interface RangeFailure {
  readonly trial: LagTrial
  readonly thresholds: readonly Threshold[]
  /** `job` is the first job that failed or missed a write, among those of the clients that violated a threshold. */
  readonly job: Pick<FinishedJob, 'client' | 'outcome'> | null
}

/**
 * Returns what a passing run leaves unchecked before any further run. Returns null if its lag has taken all its values,
 * or if no threshold is a share or can be violated by a single job.
 */
export function assessRange(scenario: Scenario, { measurements }: ScenarioRun, isLive: boolean): RangeCheck | null {
  const { clients, expect } = scenario
  const needed = micros(
    Math.max(0, ...listVaryingLags(scenario).map(({ stated }) => stated.values * stated.changesEvery)),
  )
  const mayEndEarly = clients.every(
    ({ arrival, flowsMax }) => flowsMax !== null || arrival.kind === 'once' || arrival.kind === 'per-hand-over',
  )
  const time = Math.min(scenario.duration ?? 0, mayEndEarly ? measurements.lastJobEnd() : Infinity)
  const isOfJobs = ({ metric }: Threshold): boolean =>
    METRICS[metric.name].perClient && clients.some((client) => [null, getWrittenName(client)].includes(metric.client))
  const unchecked = ((isLive ? expect.liveThresholds : null) ?? expect.thresholds).filter(
    (threshold) => isOfJobs(threshold) && (isAbsolute(threshold) || limitsShare(threshold)),
  )
  return time >= needed || unchecked.length === 0 ? null : { needed, unchecked, checkedUpTo: null, failure: null }
}
