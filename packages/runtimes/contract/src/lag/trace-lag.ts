/** Replays measured lag values in order, each for the same duration, and starts again after the last one. */

import type { Micros } from '@fourtwelve/protocol'
import type { LagFunction } from './spikes.ts'

/** The lag rises immediately, but falls by at most 1 s per second, so that no write is due before an earlier one. */
export function traceLag(values: readonly Micros[], changesEvery: Micros): LagFunction {
  /**
   * `begins` holds the lag at the start of each value's period. It is above the value while the lag is still falling.
   */
  const begins = new Float64Array(values.length)
  // The loop runs twice because the trace repeats, so its last values affect its first ones.
  let lag = 0
  for (let round = 0; round < 2; round++) {
    for (const [at, value] of values.entries()) {
      begins[at] = Math.max(value, lag)
      lag = Math.max(value, (begins[at] ?? 0) - changesEvery)
    }
  }
  return (time) => {
    const at = Math.floor(time / changesEvery) % values.length
    return Math.max(values[at] ?? 0, (begins[at] ?? 0) - (time % changesEvery))
  }
}
