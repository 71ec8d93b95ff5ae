/** Percentiles by the nearest-rank method, so that a percentile is always one of the values. */

/** Removes rounding errors before a rank is rounded up. Otherwise, p99.9 of 1,000 values would be rank 1,000. */
const WITHOUT_ROUNDING_ERROR = 1 - 4 * Number.EPSILON

/** Returns the rank of a percentile among `count` values. The smallest value has rank 1. */
export const rankPercentile = (percent: number, count: number): number =>
  Math.max(1, Math.ceil((percent / 100) * count * WITHOUT_ROUNDING_ERROR))

/** Returns a percentile of values in ascending order, or undefined if there are none. */
export const findPercentile = <Value>(sorted: ArrayLike<Value>, percent: number): Value | undefined =>
  sorted[rankPercentile(percent, sorted.length) - 1]
