/** Adds the stalls of `--stalls` to the lag of a workload. */

import {
  DEFAULT_CHANGES_EVERY,
  type LagModel,
  type LagPlan,
  type Spikes,
  RAFT_LAG_MAX,
} from '@fourtwelve/runtime-contract'
import { micros } from '@fourtwelve/protocol'

/**
 * Returns the lag plan with the given stalls on every link, in place of any stalls that the link had. The lag model
 * `raft` does not support stalls, so it is replaced with a uniform lag over the same range.
 */
export function addStalls(plan: LagPlan, spikes: Spikes): LagPlan {
  const distribution = { dist: 'uniform', min: micros(0), max: RAFT_LAG_MAX } as const
  const add = (model: LagModel): LagModel =>
    model.kind === 'raft'
      ? { kind: 'sampled', distribution, changesEvery: DEFAULT_CHANGES_EVERY, spikes }
      : { ...model, spikes }
  return { default: add(plan.default), links: plan.links.map((row) => ({ ...row, lag: add(row.lag) })) }
}
