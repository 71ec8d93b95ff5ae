/** Infers the arrival pattern of jobs from their start times. All times are in milliseconds. */

import { isEven } from '../reads/even-times.ts'

export interface Arrival {
  /** The number of jobs per second. */
  readonly rate: number
  /** Whether the jobs, or their bursts, come at even intervals. */
  readonly isRegular: boolean
  /** The average number of jobs that start together, or 1 if that is below `BURST_MIN`. */
  readonly burst: number
  /** The most jobs that began within one second. */
  readonly peak: number
}

/**
 * Jobs form a burst if they are closer than `share` of their mean gap, and at most `max` apart. Random arrivals then
 * average only 1.2 jobs per burst.
 */
const BURST_GAP = { share: 0.2, max: 2_000 }
const BURST_MIN = 3
/** If evenly spaced jobs span at least this share of the log, their rate is measured over that span alone. */
const STEADY_SHARE = 1 / 3

/** `times` must be sorted. */
export function measureArrival(times: Float64Array, logTime: number): Arrival {
  const closeGap = Math.min(BURST_GAP.max, (BURST_GAP.share * logTime) / times.length)
  const leaders = times.filter((time, at) => time - (times[at - 1] ?? -Infinity) > closeGap)
  const burst = times.length / leaders.length >= BURST_MIN ? Math.round(times.length / leaders.length) : 1
  const beats = burst === 1 ? times : leaders
  const isRegular = isEven(beats)
  const ownTime = (((beats.at(-1) ?? 0) - (beats[0] ?? 0)) * beats.length) / (beats.length - 1)
  const time = isRegular && ownTime >= STEADY_SHARE * logTime ? ownTime : logTime
  return { rate: (1_000 * times.length) / time, isRegular, burst, peak: countPeak(times, 1_000) }
}

/** Returns the highest number of times that fall into any one window. `times` must be sorted. */
export function countPeak(times: Float64Array, window: number): number {
  let [peak, first] = [0, 0]
  for (const [at, time] of times.entries()) {
    while (time - (times[first] ?? time) >= window) first += 1
    peak = Math.max(peak, at - first + 1)
  }
  return peak
}
