/** Decides whether a passing run has seen enough of its range of lags, and which thresholds depend on the rest. */

import { micros, MICROS_PER_SECOND, sumBy, type Micros } from '@fourtwelve/protocol'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { findJobRate } from '../model/hand-overs.ts'
import { isAbsolute, limitsShare, type Threshold } from '../model/metric-expression.ts'
import { METRICS } from '../model/metrics.ts'
import type { Scenario } from '../model/scenario.ts'
import { getWrittenName } from '../model/situation.ts'
import { listVaryingLags, type LagTrial } from './lag-trials.ts'
import type { ScenarioRun } from './scenario.ts'

export interface RangeCheck {
  /** `needed` is how long jobs must run until the lag has taken all its values. */
  readonly needed: Micros
  /** This flag is true if every client stops after a number of jobs, so that a longer duration alone adds none. */
  readonly mayEndEarly: boolean
  /** The `unchecked` thresholds have been judged only at the lags of the first run. */
  readonly unchecked: readonly Threshold[]
  /**
   * The highest lag at which further runs have confirmed the pass. It is null if there were no such runs, or if one of
   * them failed or was cut short. With a `doubt`, it covers only the thresholds that a single job can violate.
   */
  readonly checkedUpTo: Micros | null
  readonly failure: RangeFailure | null
  /** A doubt is a bad result at a constant lag. Only a longer run can show whether the whole range has it too. */
  readonly doubt: { readonly trial: LagTrial; readonly text: string } | null
}

export interface RangeFailure {
  readonly trial: LagTrial
  readonly thresholds: readonly Threshold[]
  /** `job` is the first job that failed or missed a write, among those of the clients that violated a threshold. */
  readonly job: Pick<FinishedJob, 'client' | 'outcome'> | null
}

export const isOfJobs = ({ metric }: Threshold, { clients }: Scenario): boolean =>
  METRICS[metric.name].perClient && clients.some((client) => [null, getWrittenName(client)].includes(metric.client))

/**
 * Returns what a passing run leaves unchecked before any further run. Returns null if its lag has taken all its values,
 * or if it has no jobs.
 */
export function assessRange(scenario: Scenario, { measurements }: ScenarioRun, isLive: boolean): RangeCheck | null {
  const { clients, expect } = scenario
  // Rare jobs need a longer run, because each job sees only one of the lag's values.
  const rate = sumBy(clients, (client) => (client.arrival.kind === 'closed' ? Infinity : findJobRate(client, clients)))
  const gap = rate === 0 ? 0 : Math.floor(MICROS_PER_SECOND / rate)
  const needed = micros(
    Math.max(0, ...listVaryingLags(scenario).map(({ stated }) => stated.values * Math.max(stated.changesEvery, gap))),
  )
  const mayEndEarly = clients.every(
    ({ arrival, flowsMax }) => flowsMax !== null || arrival.kind === 'once' || arrival.kind === 'per-hand-over',
  )
  const time = Math.min(scenario.duration ?? 0, mayEndEarly ? measurements.lastJobEnd() : Infinity)
  const unchecked = ((isLive ? expect.liveThresholds : null) ?? expect.thresholds).filter(
    (threshold) => isOfJobs(threshold, scenario) && (isAbsolute(threshold) || limitsShare(threshold)),
  )
  return time >= needed || clients.length === 0
    ? null
    : { needed, mayEndEarly, unchecked, checkedUpTo: null, failure: null, doubt: null }
}
