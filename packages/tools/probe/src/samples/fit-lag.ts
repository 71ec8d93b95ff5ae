/** Estimates the margin of error of a probe, and writes its times and stalls in the notation of scenario files. */

import { formatDuration, micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { FinishedRecord, UsualLag } from './lag-record.ts'

/** The bias and the noise, as shares of the distance between a sample's bounds. `npm run bench:probe` checks them. */
const BIAS_SHARE = 0.1
const NOISE_SHARE = 0.75
/** A lag that is much shorter than the time between two polls comes out as about a quarter of that time. */
const BIAS_INTERVAL_SHARE = 0.3

/** Formats a duration, rounded to three significant digits and to whole milliseconds. */
export const formatMs = (ms: number): string =>
  ms < 0.5 ? '0ms' : formatDuration(micros(Math.round(Number(ms.toPrecision(3))) * MICROS_PER_MS))

/** How far the median may be off. Sparse polls add noise, which many samples average out, and a bias, which stays. */
export function estimateMargin({ lag, low, high }: UsualLag, intervalMs: number): number {
  const median = lag.quantile(0.5)
  const width = 2 * Math.max(high.quantile(0.5) - median, median - low.quantile(0.5))
  const bias = Math.max(BIAS_SHARE * width, BIAS_INTERVAL_SHARE * intervalMs)
  return bias + (NOISE_SHARE * width) / Math.sqrt(Math.max(1, lag.count()))
}

/**
 * Returns a value for `--stalls`, such as `5s/1h`: the longest stall, at the rate of all stalls. Null means no stalls.
 */
export function fitStalls({ usual, stalls, stallCount }: FinishedRecord, durationMs: number): string | null {
  if (stallCount === 0) return null
  const length = Math.max(...stalls.map(({ lag }) => lag)) - usual.lag.quantile(0.5)
  const every = Math.max(durationMs / stallCount, 2 * length)
  const unit = every < 300_000 ? 1_000 : 60_000
  return `${formatMs(Number(length.toPrecision(2)))}/${formatDuration(micros(Math.round(every / unit) * unit * MICROS_PER_MS))}`
}
