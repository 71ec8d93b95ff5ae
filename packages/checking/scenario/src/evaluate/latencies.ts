/**
 * Latencies of operations: count, average, minimum, maximum and percentiles. Percentiles are exact up to LATENCIES_MAX
 * values. Beyond that, every second, fourth, eighth... value is kept, so that memory is bounded and the result
 * deterministic.
 */

import { findPercentile } from '@fourtwelve/protocol'
import type { Aggregate } from '../model/metric-expression.ts'

/** The maximum number of values that are kept. Each takes 8 bytes. */
const LATENCIES_MAX = 1_000_000

export class Latencies {
  #kept: number[] = []
  /** Caches the kept values in sorted order. Adding a value resets it to null. */
  #sorted: Float64Array | null = null
  #count = 0
  #sum = 0
  #min = 0
  #max = 0
  /** One in this many values is kept. */
  #stride = 1

  get count(): number {
    return this.#count
  }

  add(time: number): void {
    if (this.#count % this.#stride === 0) this.#kept.push(time)
    this.#min = this.#count === 0 ? time : Math.min(this.#min, time)
    this.#max = Math.max(this.#max, time)
    this.#count += 1
    this.#sum += time
    this.#sorted = null
    if (this.#kept.length <= LATENCIES_MAX) return
    this.#kept = this.#kept.filter((_, at) => at % 2 === 0)
    this.#stride *= 2
  }

  sorted(): Float64Array {
    this.#sorted ??= Float64Array.from(this.#kept).sort()
    return this.#sorted
  }

  /** Returns an aggregate of the values, or 0 if there are none. A time has the unit in which it was added. */
  value(aggregate: Aggregate): number {
    switch (aggregate.kind) {
      case 'count':
      case 'rate':
        return this.#count
      case 'avg':
        return this.#count === 0 ? 0 : this.#sum / this.#count
      case 'min':
        return this.#min
      case 'max':
        return this.#max
      case 'med':
        return findPercentile(this.sorted(), 50) ?? 0
      case 'percentile':
        return findPercentile(this.sorted(), aggregate.percent) ?? 0
    }
  }
}
