/**
 * Derives the lags that verdicts rest on from the figures of a probe. No distribution is fitted, because the tail of a
 * fit can be far above or below every lag that was measured. All times are in milliseconds.
 */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { parseStalls } from '@fourtwelve/runtime-contract'
import { formatMs } from '../samples/fit-lag.ts'
import { findStallThreshold } from '../samples/lag-record.ts'
import type { SavedProbe } from './saved-probe.ts'

/** Describes the lag of one standby between its stalls. */
export interface MeasuredLag {
  /** A probe's file lacks the shortest lag, so `min` is as far below the median as `p90` is above it. */
  readonly min: number
  readonly median: number
  readonly p90: number
  readonly p99: number
  /** The longest lag between stalls plus `margin`, in milliseconds and rounded up. */
  readonly max: number
  readonly margin: number
  readonly samples: number
  readonly isBalancer: boolean
}

/** Rounds up to a time that `formatMs` prints exactly, so that a printed maximum is never below the measured one. */
function roundUp(ms: number): number {
  const unit = 10 ** Math.max(0, Math.floor(Math.log10(ms)) - 2)
  return Math.ceil(ms / unit) * unit
}

/** Returns the lag of each standby that was measured, with the highest median first. */
export function listMeasuredLags({
  standbys,
  stalls,
}: Pick<SavedProbe, 'standbys' | 'stalls'>): readonly MeasuredLag[] {
  const stall = (parseStalls(stalls ?? '')?.add ?? 0) / MICROS_PER_MS
  return standbys
    .flatMap(({ lag_ms: lag, margin_ms, samples, balancer = false, state = 'measured' }): MeasuredLag[] => {
      if (lag === null || state !== 'measured') return []
      const { p50: median } = lag
      const threshold = findStallThreshold(median)
      // The saved percentiles include stalls. A scenario adds those on top of this lag, so they must not count twice.
      const longest =
        stall > 0 && lag.max > threshold
          ? Math.max(median, lag.max - stall, lag.p90 > threshold ? 0 : lag.p90)
          : lag.max
      const [p90, p99, margin] = [Math.min(lag.p90, longest), Math.min(lag.p99, longest), margin_ms ?? 0]
      const [min, max] = [Math.max(0, 2 * median - p90), roundUp(longest + margin)]
      return [{ min, median, p90, p99, max, margin, samples, isBalancer: balancer }]
    })
    .toSorted((a, b) => b.median - a.median)
}

/**
 * Returns a copy of the first lag whose `p90`, `p99` and `max` are raised to the highest in `lags`, or null if the list
 * is empty.
 */
export function combineLags(lags: readonly MeasuredLag[]): MeasuredLag | null {
  const [slowest] = lags
  const findHighest = (key: 'p90' | 'p99' | 'max'): number => Math.max(...lags.map((lag) => lag[key]))
  return slowest === undefined
    ? null
    : { ...slowest, p90: findHighest('p90'), p99: findHighest('p99'), max: findHighest('max') }
}

/** Returns the range in which the lag may be, such as `20ms..240ms`. */
export const formatRange = ({ min, median, max, margin }: MeasuredLag): string =>
  `${formatMs(Math.min(min, median - margin))}..${formatMs(max)}`
