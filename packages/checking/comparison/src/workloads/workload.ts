/** A workload is a scenario that is prepared for a comparison. */

import { sumBy } from '@fourtwelve/protocol'
import type { LagModel, LagPlan } from '@fourtwelve/runtime-contract'
import { findJobRate, USUAL_SITUATION, type ClientLoad, type Scenario, type Situation } from '@fourtwelve/scenario'

export interface Workload extends Scenario {
  /** What the user stated, if a run simulates something else to get a fair sample quickly. */
  readonly stated?: {
    /** The number of jobs per second. */
    readonly rate: number
    readonly lag: LagPlan
    /** The share of real time that a run represents. It is below 1 if the run has more frequent stalls than stated. */
    readonly weight: number
  }
  /** If a sample has another size than the user's workload, this field keeps what the sample has replaced. */
  readonly unchanged?: Pick<Scenario, 'duration'> & {
    readonly clients: readonly Pick<ClientLoad, 'name' | 'arrival' | 'flowsMax'>[]
  }
  /** The role of a built-in workload is only an example, so its snippets have a placeholder. */
  readonly isBuiltIn?: true
  /** Whether the jobs ask Vault for the KV version, and the user has not said how a lagging standby answers. */
  readonly guessesPreflight?: true
  /** Whether `thinSample` has reduced the number of jobs. */
  readonly isThinned?: true
}

export const getSituation = ({ situation }: Scenario): Situation => situation ?? USUAL_SITUATION

export const getStatedLag = ({ stated, lag }: Workload): LagPlan => stated?.lag ?? lag

/** Returns the workload with the user's own arrivals and lag, in place of those of its sample. */
export function getUnchanged(workload: Workload): Workload {
  const { stated: _, unchanged, ...sample } = workload
  if (unchanged === undefined) return workload
  const restore = (client: ClientLoad): ClientLoad => ({
    ...client,
    ...unchanged.clients.find(({ name }) => name === client.name),
  })
  return { ...sample, duration: unchanged.duration, lag: getStatedLag(workload), clients: sample.clients.map(restore) }
}

/** Rates are rounded to this many digits, to remove the floating-point error of their conversion from microseconds. */
const RATE_DIGITS = 12

/** Returns the jobs per second of all clients together, or null if no client has a rate. */
export function rateOf({ clients, stated }: Pick<Workload, 'clients' | 'stated'>): number | null {
  if (stated !== undefined) return stated.rate
  const rate = sumBy(clients, (client) => findJobRate(client, clients))
  return rate === 0 ? null : Number(rate.toPrecision(RATE_DIGITS))
}

export type SampledLag = Extract<LagModel, { readonly kind: 'sampled' }>

export const listLags = (plan: LagPlan): readonly LagModel[] => [plan.default, ...plan.links.map(({ lag }) => lag)]

export function changeLags(plan: LagPlan, change: (model: SampledLag) => LagModel): LagPlan {
  const changeOne = (model: LagModel): LagModel => (model.kind === 'raft' ? model : change(model))
  return { default: changeOne(plan.default), links: plan.links.map((row) => ({ ...row, lag: changeOne(row.lag) })) }
}
