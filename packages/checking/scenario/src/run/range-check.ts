/** Decides whether a run has seen enough of its range of lags, and which thresholds depend on the rest. */

import { micros, MICROS_PER_SECOND, sumBy, type Micros } from '@fourtwelve/protocol'
import type { CountedCause } from '../evaluate/failure-causes.ts'
import type { FinishedJob } from '../evaluate/jobs.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import { findJobRate } from '../model/hand-overs.ts'
import { isAbsolute, isUpperLimit, isWithinLimit, limitsShare, type Threshold } from '../model/metric-expression.ts'
import { METRICS } from '../model/metrics.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { getWrittenName } from '../model/situation.ts'
import { listVaryingLags, type LagTrial } from './lag-trials.ts'
import type { ScenarioRun } from './scenario.ts'

export interface RangeCheck {
  /** `needed` is how long jobs must run until the lag has taken all its values. */
  readonly needed: Micros
  /** This flag is true if every client stops after a number of jobs, so that a longer duration alone adds none. */
  readonly mayEndEarly: boolean
  /**
   * The highest lag at which repeats have found no job that violates a threshold by itself. It is null if there were
   * no such repeats, or if one of them failed or was cut short.
   */
  readonly checkedUpTo: Micros | null
  readonly failure: RangeFailure | null
  /** A doubt is a missed limit at a constant lag. Only a longer run can show whether the whole range misses it too. */
  readonly doubt: { readonly trial: LagTrial; readonly threshold: Threshold } | null
  /** This flag is true if the repeats have covered the whole range, and have met the limits on all jobs together. */
  readonly hasMetLimits: boolean
}

export interface RangeFailure {
  readonly trial: LagTrial
  /** The missed thresholds are given by their texts, and can include the implied one. */
  readonly thresholds: readonly string[]
  /** `job` is the first job that failed or missed a write, among those of the clients that violated a threshold. */
  readonly job: Pick<FinishedJob, 'client' | 'outcome'> | null
  readonly cause: CountedCause | null
}

const isOfJobs = ({ metric }: Threshold, { clients }: Pick<Scenario, 'clients'>): boolean =>
  METRICS[metric.name].perClient && clients.some((client) => [null, getWrittenName(client)].includes(metric.client))

/**
 * Lists the thresholds that a single job can violate, and that the jobs of a client have missed. Each client is judged
 * by itself, because the figures of the whole run include the requests of steps.
 */
export const listMissedByJobs = (
  scenario: Scenario,
  client: ClientLoad,
  measurements: Measurements,
): readonly Threshold[] =>
  scenario.expect.thresholds.filter((one) => {
    const { metric, aggregate, comparator, limit } = one
    if (!isOfJobs(one, { clients: [client] }) || !isAbsolute(one)) return false
    return !isWithinLimit(measurements.value({ name: metric.name, client: client.name }, aggregate), comparator, limit)
  })

/** Lists the thresholds that limit all jobs together, such as a share, a percentile or a count above 0. */
export const listJobLimits = (scenario: Scenario): readonly Threshold[] =>
  scenario.expect.thresholds.filter(
    (one) =>
      isOfJobs(one, scenario) &&
      !isAbsolute(one) &&
      (limitsShare(one) || (one.aggregate.kind !== 'rate' && isUpperLimit(one))),
  )

/** Returns the first limit that a run misses. The run has had `scale` times the file's jobs, which counts allow for. */
export const findMissedJobLimit = (
  scenario: Scenario,
  measurements: Measurements,
  scale: number,
): Threshold | undefined =>
  listJobLimits(scenario).find(({ metric, aggregate, comparator, limit }) => {
    const value = measurements.valueOfWhole(metric, aggregate)
    return !isWithinLimit(aggregate.kind === 'count' ? value / scale : value, comparator, limit)
  })

/** Returns what a run leaves open before any repeat, or null if its lag has taken all its values or it has no jobs. */
export function assessRange(scenario: Scenario, { measurements }: ScenarioRun): RangeCheck | null {
  const { clients, expect } = scenario
  if (expect.isOnlyInvariants === true) return null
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
  return time >= needed || clients.length === 0
    ? null
    : { needed, mayEndEarly, checkedUpTo: null, failure: null, doubt: null, hasMetLimits: false }
}
