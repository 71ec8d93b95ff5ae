/** Measures how much this machine delays a real run, so that a comparison does not blame the server for that. */

import { sum } from '@fourtwelve/protocol'
import { monitorEventLoopDelay } from 'node:perf_hooks'

const PERIOD_MS = 10
const NANOS_PER_MS = 1e6
/** The usual delay of this machine is this percentile of the times by which a repeating timer fires late. */
const USUAL_PERCENT = 90
/** A timer that fires late counts as a stall if it is later than both the usual delay and this many milliseconds. */
const STALL_MS = 10

export interface Stalls {
  /** The time by which this machine usually runs a timer late. The machine may have delayed any request by as much. */
  readonly usualMs: number
  /** The share of the run's time in which this process was stalled, so that a timer was far later than `usualMs`. */
  readonly share: number
}

/**
 * Computes the usual delay and the share of stalls. `gaps` has the percentiles 1 to 100 of the time between two ticks
 * of a repeating timer, in milliseconds.
 */
export function summarizeStalls(gaps: readonly number[]): Stalls {
  const usualMs = Math.max(0, (gaps[USUAL_PERCENT - 1] ?? 0) - PERIOD_MS)
  const stalls = gaps.filter((gap) => gap - PERIOD_MS > Math.max(usualMs, STALL_MS))
  return { usualMs, share: stalls.length === 0 ? 0 : sum(stalls) / sum(gaps) }
}

/**
 * Starts measuring the delays of the event loop. Returns a function that ends the measurement and returns its result.
 */
export function watchStalls(): () => Stalls {
  const gaps = monitorEventLoopDelay({ resolution: PERIOD_MS })
  gaps.enable()
  return () => {
    gaps.disable()
    return summarizeStalls(Array.from({ length: 100 }, (_, at) => gaps.percentile(at + 1) / NANOS_PER_MS))
  }
}
