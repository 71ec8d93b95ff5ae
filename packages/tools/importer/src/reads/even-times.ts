/** Recognizes events that happen at regular intervals, such as requests that a timer sends. */

import { findPercentile } from '@fourtwelve/protocol'

/**
 * The limits for calling intervals regular. There must be at least `gapsMin` intervals, and `share` of them must differ
 * from their median by less than the fraction `tolerance`.
 */
const EVEN = { tolerance: 0.25, share: 0.8, gapsMin: 3 }

/** Whether the times are evenly spaced. They must be sorted. */
export function isEven(times: Float64Array): boolean {
  const gaps = times.slice(1).map((time, at) => time - (times[at] ?? 0))
  const median = findPercentile(gaps.toSorted(), 50) ?? 0
  const even = gaps.filter((gap) => Math.abs(gap - median) < EVEN.tolerance * median)
  return gaps.length >= EVEN.gapsMin && even.length >= EVEN.share * gaps.length
}
