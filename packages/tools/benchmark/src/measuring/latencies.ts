/** Records latencies in the HdrHistogram of Node.js, which keeps three significant digits of every value. */

import { createHistogram } from 'node:perf_hooks'

const NANOS_PER_MS = 1e6
/**
 * The latency that is recorded for a failure, in nanoseconds. It is longer than any success, so that failing quickly
 * cannot improve a percentile.
 */
const NEVER_NANOS = 2 ** 50

export class Latencies {
  readonly #histogram = createHistogram()

  get count(): number {
    return this.#histogram.count
  }

  add(ms: number): void {
    this.#histogram.record(Math.max(1, Math.round(ms * NANOS_PER_MS)))
  }

  addFailure(): void {
    this.#histogram.record(NEVER_NANOS)
  }

  addAll(other: Latencies): void {
    this.#histogram.add(other.#histogram)
  }

  /**
   * Returns the latency at a percentile in milliseconds, or null if fewer than `percent` percent of the requests
   * succeeded.
   */
  percentile(percent: number): number | null {
    const nanos = this.#histogram.percentile(percent)
    return nanos >= NEVER_NANOS ? null : nanos / NANOS_PER_MS
  }
}
