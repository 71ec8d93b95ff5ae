/** A token bucket that limits the writes of clients. It holds at most one second's worth of writes. */

import { micros, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'

export class WriteBudget {
  #writes = Number.POSITIVE_INFINITY
  #countedAt: Micros = micros(0)

  /**
   * Counts a write, or returns false if the budget is used up. `limit` is in writes per second, and `now` is monotonic.
   */
  take(limit: number, now: Micros): boolean {
    const earned = ((now - this.#countedAt) / MICROS_PER_SECOND) * limit
    this.#writes = Math.min(limit, this.#writes + earned)
    this.#countedAt = now
    if (this.#writes < 1) return false
    this.#writes -= 1
    return true
  }
}
