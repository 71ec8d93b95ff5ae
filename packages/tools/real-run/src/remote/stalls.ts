/** Measures how much this machine delays a real run, so that a comparison does not blame the server for that. */

import { sum } from '@fourtwelve/protocol'
import { monitorEventLoopDelay } from 'node:perf_hooks'

const PERIOD_MS = 10
const NANOS_PER_MS = 1e6
/** This percentile of the timers' delays counts as the usual delay of the machine. */
const USUAL_PERCENT = 90
/** A timer's delay counts as a stall if it exceeds both the usual delay and this time. */
const STALL_MS = 10

export interface Stalls {
  /** This machine may have added this time to any request. */
  readonly usualMs: number
  /** This share of the time was spent in longer stalls. */
  readonly share: number
}

/** `gaps` has the times between two timers in milliseconds, for each percentile from 1 to 100. */
export function summarizeStalls(gaps: readonly number[]): Stalls {
  const usualMs = Math.max(0, (gaps[USUAL_PERCENT - 1] ?? 0) - PERIOD_MS)
  const stalls = gaps.filter((gap) => gap - PERIOD_MS > Math.max(usualMs, STALL_MS))
  return { usualMs, share: stalls.length === 0 ? 0 : sum(stalls) / sum(gaps) }
}

/** Returns a function that ends the measurement. */
export function watchStalls(): () => Stalls {
  const gaps = monitorEventLoopDelay({ resolution: PERIOD_MS })
  gaps.enable()
  return () => {
    gaps.disable()
    return summarizeStalls(Array.from({ length: 100 }, (_, at) => gaps.percentile(at + 1) / NANOS_PER_MS))
  }
}
