/** A workload is a scenario that is prepared for a comparison. */

import type { LagModel, LagPlan } from '@fourtwelve/runtime-contract'
import { findJobRate, USUAL_SITUATION, type Scenario, type Situation } from '@fourtwelve/scenario'

export interface Workload extends Scenario {
  /** What the user stated, where a run plays something else to get a fair sample in little time. */
  readonly stated?: {
    /** Jobs in a second. */
    readonly rate: number
    readonly lag: LagPlan
    /** The share of the user's time that a run stands for. It is below 1 if the run plays stalls more often. */
    readonly weight: number
  }
  /** The role of a built-in workload is only an example, so the lines to paste have a placeholder. */
  readonly isBuiltIn?: true
  /** Whether `thinSample` has lowered the simulated rate. */
  readonly isThinned?: true
}

export const getSituation = ({ situation }: Scenario): Situation => situation ?? USUAL_SITUATION

export const getStatedLag = ({ stated, lag }: Workload): LagPlan => stated?.lag ?? lag

/** 0.1/s is not exactly a tenth of a second in microseconds. */
const RATE_DIGITS = 12

/** Flows of all clients together, in a second. Null if none has a rate. */
export function rateOf({ clients, stated }: Pick<Workload, 'clients' | 'stated'>): number | null {
  if (stated !== undefined) return stated.rate
  const rate = clients.reduce((sum, client) => sum + findJobRate(client, clients), 0)
  return rate === 0 ? null : Number(rate.toPrecision(RATE_DIGITS))
}

export type SampledLag = Extract<LagModel, { readonly kind: 'sampled' }>

export const listLags = (plan: LagPlan): readonly LagModel[] => [plan.default, ...plan.links.map(({ lag }) => lag)]

export function changeLags(plan: LagPlan, change: (model: SampledLag) => LagModel): LagPlan {
  const changeOne = (model: LagModel): LagModel => (model.kind === 'raft' ? model : change(model))
  return { default: changeOne(plan.default), links: plan.links.map((row) => ({ ...row, lag: changeOne(row.lag) })) }
}
