/** The queue of future events, ordered by time, and by insertion for equal times. */

import type { Micros } from '@fourtwelve/protocol'

/** An event's `kind`, `node` and `detail` are hashed into the run's fingerprint. */
export interface SimEvent {
  readonly kind: EventKind
  /** The ordinal of the node; NO_NODE for clients. */
  readonly node: number
  readonly detail: number
  readonly run: () => void
  readonly postedAt: Micros
  /** `order` counts the events that were posted before this event, to any heap. */
  readonly order: number
}

export const NO_NODE = 255

/** Event kinds are numbers because they are hashed into the run's fingerprint. Never reuse a number. */
export const EVENT_KINDS = {
  arrive: 1,
  serve: 2,
  message: 3,
  flushed: 4,
  apply: 5,
  timer: 6,
  continue: 7,
  reply: 8,
  client: 9,
  serveMessage: 10,
  leadership: 11,
} as const

export type EventKind = (typeof EVENT_KINDS)[keyof typeof EVENT_KINDS]

export class EventHeap {
  readonly #times: number[] = []
  readonly #orders: number[] = []
  readonly #events: SimEvent[] = []
  #posted = 0

  get size(): number {
    return this.#events.length
  }

  nextTime(): Micros | null {
    const time = this.#times[0]
    return time === undefined ? null : (time as Micros)
  }

  peek(): SimEvent | null {
    return this.#events[0] ?? null
  }

  every(isTrue: (event: SimEvent) => boolean): boolean {
    return this.#events.every(isTrue)
  }

  /** Returns the time of the next event of this kind, or Infinity if there is none. */
  nextTimeOf(kind: EventKind): number {
    return this.#times.reduce(
      (next, time, slot) => (time < next && this.#events[slot]?.kind === kind ? time : next),
      Infinity,
    )
  }

  /** Returns whether the next event of this heap comes before that of the other. */
  isAheadOf(other: EventHeap): boolean {
    if (this.size === 0 || other.size === 0) return this.size > 0
    const difference = (this.#times[0] as number) - (other.#times[0] as number)
    if (difference !== 0) return difference < 0
    const own = this.#events[0] as SimEvent
    const others = other.#events[0] as SimEvent
    // A cluster that catches up posts its events after those that clients have posted at later times.
    return before(own.postedAt, own.order, others.postedAt, others.order)
  }

  post(time: Micros, event: SimEvent): void {
    const order = this.#posted++
    const times = this.#times
    const orders = this.#orders
    const events = this.#events
    let slot = events.length
    while (slot > 0) {
      const above = (slot - 1) >> 1
      const aboveTime = times[above] as number
      if (aboveTime <= time) break
      times[slot] = aboveTime
      orders[slot] = orders[above] as number
      events[slot] = events[above] as SimEvent
      slot = above
    }
    times[slot] = time
    orders[slot] = order
    events[slot] = event
  }

  take(): SimEvent | null {
    const first = this.#events[0]
    if (first === undefined) return null
    const time = this.#times.pop() as number
    const order = this.#orders.pop() as number
    const event = this.#events.pop() as SimEvent
    if (this.#events.length > 0) this.#sink(time, order, event)
    return first
  }

  #sink(time: number, order: number, event: SimEvent): void {
    const times = this.#times
    const orders = this.#orders
    const events = this.#events
    const size = events.length
    let slot = 0
    for (;;) {
      let below = 2 * slot + 1
      if (below >= size) break
      const right = below + 1
      if (right < size && before(times[right], orders[right], times[below], orders[below])) below = right
      if (!before(times[below], orders[below], time, order)) break
      times[slot] = times[below] as number
      orders[slot] = orders[below] as number
      events[slot] = events[below] as SimEvent
      slot = below
    }
    times[slot] = time
    orders[slot] = order
    events[slot] = event
  }
}

const before = (timeA = 0, orderA = 0, timeB = 0, orderB = 0): boolean =>
  timeA < timeB || (timeA === timeB && orderA < orderB)
