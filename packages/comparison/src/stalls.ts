/** Rare stalls, as in `--stalls 5s/1h`: standbys apply nothing for 5 s, once an hour. */

import { DEFAULT_CHANGES_EVERY, MAX_LAG, type LagModel, type LagPlan, type Spikes } from '@fourtwelve/cluster'
import { micros, parseTypedDuration } from '@fourtwelve/protocol'
import { RAFT_LAG_MAX } from './lag-limit.ts'

/** A spike of an instant is a stall: all that is written while it fades is applied at the same moment. */
export function parseStalls(text: string): Spikes | null {
  const words = text.split(/\/|every/).map((word) => word.trim().replace(/^(?=[a-z])/, '1'))
  const [add = null, every = null] = words.map((word) => parseTypedDuration(word))
  if (words.length !== 2 || add === null || every === null || add <= 0 || add >= every || every > MAX_LAG) return null
  return { add, every, for: micros(1), jitter: 0 }
}

/** The lag `raft` takes no spikes, so its range stands in for it. */
export function addStalls(plan: LagPlan, spikes: Spikes): LagPlan {
  const distribution = { dist: 'uniform', min: micros(0), max: RAFT_LAG_MAX } as const
  const add = (model: LagModel): LagModel =>
    model.kind === 'raft'
      ? { kind: 'sampled', distribution, changesEvery: DEFAULT_CHANGES_EVERY, spikes }
      : { ...model, spikes }
  return { default: add(plan.default), links: plan.links.map((row) => ({ ...row, lag: add(row.lag) })) }
}
