/** Latencies in a histogram. That of Node.js is HdrHistogram, which keeps three digits of every value. */

import { createHistogram } from 'node:perf_hooks'

const NANOS_PER_MS = 1e6
/** A failure counts as slower than every success, so that failing quickly does not improve a percentile. */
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

  /** In milliseconds. Null if fewer than so many in a hundred have succeeded. */
  percentile(percent: number): number | null {
    const nanos = this.#histogram.percentile(percent)
    return nanos >= NEVER_NANOS ? null : nanos / NANOS_PER_MS
  }
}
