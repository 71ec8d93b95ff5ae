/** Detects whether the machine is too busy for the timings of a live cluster to be valid. */

import { Latencies } from './latencies.ts'

/**
 * The delay in milliseconds above which the machine counts as overloaded. On a quiet machine, work that does not wait
 * for lag finishes a few milliseconds after it was scheduled.
 */
export const DELAY_MS_MAX = 20
const TICK_MS = 10
/**
 * The percentile of the timer delays that is checked for overload. It is higher than the median that is used for
 * requests, because a request wakes about five threads in turn and a timer only one. A load that delays many requests
 * therefore delays only a few timers.
 */
const TICK_PERCENTILE = 90
/** A server counts as stalled if it sends no response for this many milliseconds. */
const SILENCE_MS_MAX = 2000

export const isStall = (silenceMs: number): boolean => silenceMs > SILENCE_MS_MAX

export const STALL_WARNING: string = `A server sent no response for over ${SILENCE_MS_MAX / 1000} s, so the figures are not valid. Measure on a quiet machine.`

export const OVERLOAD_WARNING: string =
  'This machine did not keep up with the jobs, so the figures are not valid. Measure on a quiet machine, or lower --rate.'

/**
 * Whether the delays at the given percentile show an overloaded machine. Each delay is the time from the scheduled
 * start of some work to its end, and must not include any wait for lag.
 */
export const isOverloaded = (delays: Latencies, percentile: number = 50): boolean =>
  (delays.percentile(percentile) ?? 0) > DELAY_MS_MAX

export interface OverloadWatch {
  /** Ends the watch, and returns whether the machine was overloaded. */
  stop(): boolean
}

/**
 * Starts to detect overload by measuring how late this thread's timers fire. It is for callers that cannot time their
 * own requests.
 */
export function watchOverload(): OverloadWatch {
  const delays = new Latencies()
  let due = performance.now() + TICK_MS
  // Record a delay for every tick that was missed during a stall, just as a stall would delay every job scheduled in
  // it.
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
