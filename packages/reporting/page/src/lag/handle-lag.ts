/** Reduces the lag of a scenario to the single number that the page's draggable lag handle shows. */

import { constantLag, medianLag, withMedianLag, type LagPlan } from '@fourtwelve/runtime-contract'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import { describeLagPlan } from '@fourtwelve/report'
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
  /** `uneven` is the whole lag if some links have their own, because no single time describes all standbys then. */
  readonly uneven?: LagPlan
}

export function getHandleLag(plan: LagPlan): HandleLag {
  const median = medianLag(plan)
  if (median === null) return { kind: 'raft', time: RAFT_LAG_MS }
  const { default: lag, links } = plan
  const isConstant =
    links.length === 0 && lag.kind === 'sampled' && lag.spikes === null && lag.distribution.dist === 'constant'
  return {
    kind: isConstant ? 'constant' : 'random',
    time: median / MICROS_PER_MS,
    ...(links.length > 0 && { uneven: plan }),
  }
}

/** Scales a lag to the median `time`, in milliseconds. A time of 0 means no lag at all, so it also removes spikes. */
export const changeLag = (plan: LagPlan, time: number): LagPlan =>
  time === 0
    ? { default: constantLag(micros(0)), links: [] }
    : withMedianLag(plan, micros(Math.round(time * MICROS_PER_MS)))

/** Describes a lag as the terminal does, after the handle has been set to `time`. */
export const describePlan = (time: number, plan: LagPlan): string =>
  describeLagPlan(time === getHandleLag(plan).time ? plan : changeLag(plan, time))

/**
 * Formats the lag that the handle is set to, such as `about 28 ms` for a random lag or `up to 100 ms` for `raft`. Once
 * the user drags the handle away from the `raft` value, the lag is constant and has no prefix.
 */
export function describeLag(time: number, stated: HandleLag | null): string {
  if (time > 0 && stated?.uneven !== undefined) return describePlan(time, stated.uneven)
  if (time > 0 && stated?.kind === 'random') return `about ${formatLag(time)}`
  return `${stated?.kind === 'raft' && stated.time === time ? 'up to ' : ''}${formatLag(time)}`
}
