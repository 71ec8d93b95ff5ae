/**
 * Summarizes the lags of a plan as one median, and scales them, so that a user can try a cluster with more or less lag.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import { DISTRIBUTIONS, MAX_LAG, quantileOf, type Distribution, type DistributionParameter } from './distributions.ts'
import { constantLag, type LagModel } from './lag-model.ts'
import type { LagPlan } from './lag-plan.ts'

/**
 * Returns the highest median among the plan's lags, including its default and without spikes. `raft` does not count,
 * because its lag depends on the writes, so the result is null if all lags are `raft`.
 */
export function medianLag({ default: usual, links }: LagPlan): Micros | null {
  const medians = [usual, ...links.map(({ lag }) => lag)].flatMap((model) =>
    model.kind === 'sampled' ? [quantileOf(model.distribution)(0.5)] : [],
  )
  return medians.length === 0 ? null : micros(Math.max(...medians))
}

/**
 * Scales the lags by the same factor, so that `medianLag` becomes the given median. Spikes and `raft` are not scaled. A
 * plan without a median above 0 is replaced by a constant lag.
 */
export function withMedianLag(plan: LagPlan, median: Micros): LagPlan {
  const before = medianLag(plan) ?? 0
  if (before === 0) return { default: constantLag(median), links: [] }
  const scale = (model: LagModel): LagModel =>
    model.kind === 'raft' ? model : { ...model, distribution: scaleTimes(model.distribution, median / before) }
  return { default: scale(plan.default), links: plan.links.map(({ link, lag }) => ({ link, lag: scale(lag) })) }
}

function scaleTimes(distribution: Distribution, factor: number): Distribution {
  const scale = (time: number): Micros => micros(Math.min(MAX_LAG, Math.round(time * factor)))
  const parameters = Object.entries<DistributionParameter>(DISTRIBUTIONS[distribution.dist].parameters)
  const values: Readonly<Record<string, unknown>> = distribution
  const scaled = parameters.map(([name, { kind }]) => {
    const value = values[name]
    if (kind === 'number') return [name, value]
    return [name, Array.isArray(value) ? value.map((time) => scale(Number(time))) : scale(Number(value))]
  })
  // The cast is safe because scaling keeps each parameter's type, and keeps times between 0 and MAX_LAG.
  return { ...distribution, ...Object.fromEntries(scaled) } as Distribution
}
