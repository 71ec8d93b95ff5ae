/**
 * Parses a description of rare stalls, such as `--stalls 5s/1h`, which means that the standbys apply no writes for 5 s
 * once an hour.
 */

import { micros, parseTypedDuration } from '@fourtwelve/protocol'
import { MAX_LAG } from './distributions.ts'
import type { Spikes } from './spikes.ts'

/**
 * Parses text such as `5s/1h` into lag spikes, or returns null if it is invalid. A stall is modeled as a spike that
 * lasts 1 µs: the added lag then drains away, and all writes from that time are applied at the same moment.
 */
export function parseStalls(text: string): Spikes | null {
  const words = text.split(/\/|every/).map((word) => word.trim().replace(/^(?=[a-z])/, '1'))
  const [add = null, every = null] = words.map((word) => parseTypedDuration(word))
  if (words.length !== 2 || add === null || every === null || add <= 0 || add >= every || every > MAX_LAG) return null
  return { add, every, for: micros(1), jitter: 0 }
}
