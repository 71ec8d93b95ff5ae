/**
 * Computes percentiles of any number of weighted durations in constant memory.
 *
 * The probe cannot use the exact `Latencies` of `@fourtwelve/scenario`, because it reads the median after every sample.
 * With 30,000 samples, that takes 0.001 ms here, and 3 ms with `Latencies`, which sorts them again (on an AMD EPYC).
 */

import { rankPercentile } from '@fourtwelve/protocol'

/** The buckets grow by one percent, so a percentile is off by about half a percent at most. */
const GROWTH = Math.log(1.01)
/** This many buckets cover durations from 0 ms to more than a year. */
const BUCKETS = 2_500

export interface Histogram {
  add(ms: number, weight?: number): void
  count(): number
  /** The time that a share `p` of the samples does not exceed. 0 without samples. */
  quantile(p: number): number
}

export function createHistogram(): Histogram {
  const counts = new Float64Array(BUCKETS)
  let total = 0
  let max = 0
  return {
    add(ms, weight = 1) {
      const bucket = Math.min(BUCKETS - 1, Math.round(Math.log1p(ms) / GROWTH))
      counts[bucket] = (counts[bucket] ?? 0) + weight
      total += weight
      max = Math.max(max, ms)
    },
    count: () => total,
    quantile(p) {
      const rank = rankPercentile(100 * p, total)
      if (rank >= total) return max
      let [bucket, seen] = [-1, 0]
      while (seen < rank) seen += counts[++bucket] ?? Infinity
      return Math.min(max, Math.expm1(bucket * GROWTH))
    },
  }
}
