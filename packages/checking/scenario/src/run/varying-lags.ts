/** Finds the lags of a scenario that change at random, and whether a run has seen all their values. */

import { micros, MICROS_PER_SECOND, sumBy, type LinkId, type Micros } from '@fourtwelve/protocol'
import { lagOfLink, statedLag, type LagModel, type StatedLag } from '@fourtwelve/runtime-contract'
import { findJobRate } from '../model/hand-overs.ts'
import type { Scenario } from '../model/scenario.ts'
import { linksAtStart } from '../schema/names.ts'
import type { ScenarioRun } from './scenario.ts'

interface VaryingLag {
  readonly link: LinkId
  readonly stated: StatedLag
}

export const isTrace = (model: LagModel): boolean => model.kind === 'sampled' && model.distribution.dist === 'trace'

/** Returns the statistics of a range, a distribution or a trace, or null for a constant lag and `raft`. */
export const readChanging = (model: LagModel): StatedLag | null =>
  model.kind === 'raft' || model.distribution.dist === 'constant' ? null : statedLag(model)

/** Lists the links whose lag is a range or a distribution. A trace is left out, because every seed replays it alike. */
export const listVaryingLags = ({ topology, lag }: Scenario): readonly VaryingLag[] =>
  linksAtStart(topology).flatMap((link) => {
    const model = lagOfLink(lag, link)
    const stated = isTrace(model) ? null : readChanging(model)
    return stated === null ? [] : [{ link, stated }]
  })

/** Returns whether every client stops after a fixed number of jobs, so that a longer duration may add no jobs. */
export const hasFixedJobCount = ({ clients }: Scenario): boolean =>
  clients.every(
    ({ arrival, flowsMax }) => flowsMax !== null || arrival.kind === 'once' || arrival.kind === 'per-hand-over',
  )

/** Returns how long the jobs must run to see all values of their lag, or null if they have, or there are no jobs. */
export function findTimeForLags(scenario: Scenario, { measurements }: ScenarioRun): Micros | null {
  const { clients, expect } = scenario
  if (expect.isOnlyInvariants === true) return null
  // Rare jobs need a longer run, because each job sees only one of the lag's values.
  const rate = sumBy(clients, (client) => (client.arrival.kind === 'closed' ? Infinity : findJobRate(client, clients)))
  const gap = rate === 0 ? 0 : Math.floor(MICROS_PER_SECOND / rate)
  const needed = micros(
    Math.max(0, ...listVaryingLags(scenario).map(({ stated }) => stated.values * Math.max(stated.changesEvery, gap))),
  )
  const time = Math.min(scenario.duration ?? 0, hasFixedJobCount(scenario) ? measurements.lastJobEnd() : Infinity)
  return time >= needed || clients.length === 0 ? null : needed
}
