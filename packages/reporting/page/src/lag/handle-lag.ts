/** Reduces the lag of a scenario to the single number that the page's draggable lag handle shows. */

import { medianLag, type LagPlan } from '@fourtwelve/runtime-contract'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { formatLag } from '../frame/format.ts'

/**
 * The position of the lag handle for `lag: raft`, which is that model's longest lag. A follower learns that an entry is
 * committed with the next entry, or after the leader's commit timeout.
 */
export const RAFT_LAG_MS = 100

export interface HandleLag {
  readonly kind: 'constant' | 'random' | 'raft'
  /** The lag in milliseconds. For a random lag this is its median, and for `raft` its maximum. */
  readonly time: number
}

export function getHandleLag(plan: LagPlan): HandleLag {
  const median = medianLag(plan)
  if (median === null) return { kind: 'raft', time: RAFT_LAG_MS }
  const { default: lag, links } = plan
  const isConstant =
    links.length === 0 && lag.kind === 'sampled' && lag.spikes === null && lag.distribution.dist === 'constant'
  return { kind: isConstant ? 'constant' : 'random', time: median / MICROS_PER_MS }
}

/**
 * Formats the lag that the handle is set to, such as `about 28 ms` for a random lag or `up to 100 ms` for `raft`. Once
 * the user drags the handle away from the `raft` value, the lag is constant and has no prefix.
 */
export function describeLag(time: number, stated: HandleLag | null): string {
  if (time > 0 && stated?.kind === 'random') return `about ${formatLag(time)}`
  return `${stated?.kind === 'raft' && stated.time === time ? 'up to ' : ''}${formatLag(time)}`
}
