/** Simulated time: runs events in order, sets the clock to each, and mixes it into the fingerprint of the run. */

import { DIGEST_START, micros, mixNumber, type Micros } from '@fourtwelve/protocol'
import { EventHeap, type EventKind } from './event-heap.ts'

export interface Kernel {
  now(): Micros
  /** Schedules an event after a delay of at least 0. */
  post(delay: Micros, kind: EventKind, node: number, detail: number, run: () => void): void
  /** Runs all events up to and including the time `until`. Stops early if `stop` returns true after an event. */
  run(until: Micros, stop: () => boolean): void
  events(): number
  fingerprint(): string
}

/** A run that exceeds this many events is aborted, because it is probably in an endless loop. */
const EVENTS_MAX = 2_000_000_000

export function createKernel(): Kernel {
  const heap = new EventHeap()
  let now = micros(0)
  let events = 0
  // Two digests of 32 bits with different starts, for a fingerprint of 64 bits.
  let low = DIGEST_START
  let high = mixNumber(DIGEST_START, 1)
  return {
    now: () => now,
    events: () => events,
    fingerprint: () => high.toString(16).padStart(8, '0') + low.toString(16).padStart(8, '0'),
    post(delay, kind, node, detail, run) {
      heap.post((now + delay) as Micros, { kind, node, detail, run })
    },
    run(until, stop) {
      for (;;) {
        const time = heap.nextTime()
        if (time === null || time > until) break
        const event = heap.take()
        if (event === null) break
        now = time
        events += 1
        if (events > EVENTS_MAX)
          throw new Error(`more than ${EVENTS_MAX} events at ${now} us: shorten the run or lower its rates`)
        low = mixNumber(mixNumber(mixNumber(low, now), event.kind * 256 + event.node), event.detail)
        high = mixNumber(mixNumber(high, low), event.detail)
        event.run()
        if (stop()) return
      }
      if (until > now) now = until
    },
  }
}
