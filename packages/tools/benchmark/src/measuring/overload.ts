/** Detects a machine that is too busy for the times of a live cluster to mean anything. */

import { Latencies } from './latencies.ts'

/** On a quiet machine, work that waits for no lag is done a few milliseconds after it was due. */
const DELAY_MS_MAX = 20
const TICK_MS = 10
/**
 * The check for overload uses this percentile of the delays of timers. A request wakes about five threads in turn, and
 * a timer wakes only one, so a load that delays many requests delays only a few timers.
 */
const TICK_PERCENTILE = 90

export const OVERLOAD_WARNING: string =
  'This machine did not keep up with the jobs, so the figures are not valid. Measure on a quiet machine, or lower --rate.'

/** Takes the times from when work was due until it was done. The work must not have waited for the lag. */
export const isOverloaded = (delays: Latencies, percentile: number = 50): boolean =>
  (delays.percentile(percentile) ?? 0) > DELAY_MS_MAX

export interface OverloadWatch {
  /** Ends the watch, and returns whether the machine was overloaded. */
  stop(): boolean
}

/** Measures how late the timers of this thread fire, for a caller that cannot time its own requests. */
export function watchOverload(): OverloadWatch {
  const delays = new Latencies()
  let due = performance.now() + TICK_MS
  // Every tick that a stall has swallowed counts, as every job that was due in it would.
  const record = (): void => {
    for (const now = performance.now(); due <= now; due += TICK_MS) delays.add(now - due)
  }
  const tick = (): void => {
    record()
    timer = setTimeout(tick, Math.ceil(due - performance.now())).unref()
  }
  let timer = setTimeout(tick, TICK_MS).unref()
  return {
    stop() {
      clearTimeout(timer)
      record()
      return isOverloaded(delays, TICK_PERCENTILE)
    },
  }
}
