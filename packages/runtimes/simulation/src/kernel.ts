/**
 * The kernel runs events in the order of simulated time, sets the clock to each, and mixes it into the fingerprint of
 * the run.
 *
 * While the cluster is idle, the kernel suspends it, and runs only the timers of clients. The cluster catches up when
 * somebody uses it or its own next work is due. The length of the pause is known by then, so the nodes can skip the
 * routine that nobody will see.
 *
 * Invariants:
 * - No event is ever moved to another time.
 * - The cluster has caught up before anything is added to its history, so the history is in order.
 */

import { DIGEST_START, micros, mixNumber, seconds, type Micros } from '@fourtwelve/protocol'
import { EVENT_KINDS, EventHeap, type EventKind, type SimEvent } from './event-heap.ts'

export interface Kernel {
  now(): Micros
  /** Schedules an event after a delay of at least 0. */
  post(delay: Micros, kind: EventKind, node: number, detail: number, run: () => void): void
  /** Runs all events up to and including the time `until`. Stops early if `stop` returns true after an event. */
  run(until: Micros, stop: () => boolean): void
  /** Brings a suspended cluster up to the current time. Call this before you read its nodes or add to its history. */
  catchUp(): void
  /** Catches up, and ends the current quiet period. Call this before a request, a response or a fault. */
  disturb(): void
  events(): number
  fingerprint(): string
}

/** The kernel calls these functions only while no message, flush or request is in progress. */
export interface IdleCluster {
  readonly heartbeatInterval: Micros
  /** Returns the time until which the cluster has only its routine to do, which is `now` if it is not idle. */
  findEndOfPause(now: Micros): number
  /** Skips the canaries, echoes and polls that have no effect on what the nodes report from `end` on. */
  skipRoutine(end: Micros): void
  /** Skips heartbeats until something else is due, and returns the time up to which it has skipped them. */
  skipHeartbeats(now: Micros, nextApply: number, end: Micros): number
}

/** A run that exceeds this many events is aborted, because it is probably in an endless loop. */
const EVENTS_MAX = 2_000_000_000
/** Skipping begins when a run has been quiet for this long, so that most runs do not depend on skipping. */
const FIRST_QUIET_PERIOD = seconds(60)
/** From this time on, idle time is skipped without waiting for a quiet minute, which a polling client prevents. */
const ALWAYS_SKIPS_FROM = seconds(3_600)

/** Creates a kernel, which skips no time if `idle` is null. */
export function createKernel(idle: IdleCluster | null = null, skipsAtOnce: boolean = false): Kernel {
  const ofCluster = new EventHeap()
  const ofClients = new EventHeap()
  let now = micros(0)
  let posted = 0
  let events = 0
  // Two digests of 32 bits with different starts, for a fingerprint of 64 bits.
  let low = DIGEST_START
  let high = mixNumber(DIGEST_START, 1)
  /** `lastPostedAt` is the time at which the most recently run event was posted. */
  let lastPostedAt = micros(0)
  /** While the cluster is suspended, `pause` holds the time that it has reached and the time of its next work. */
  let pause: { readonly start: Micros; readonly end: number } | null = null
  const interval = idle?.heartbeatInterval ?? Infinity
  let quietPeriod: number = idle === null || skipsAtOnce ? interval : FIRST_QUIET_PERIOD
  /** The kernel does not ask again whether the cluster is idle before the time `askAt`. */
  let askAt = quietPeriod

  function runNext(heap: EventHeap, time: Micros): void {
    const event = heap.take()
    if (event === null) return
    now = time
    lastPostedAt = event.postedAt
    events += 1
    if (events > EVENTS_MAX)
      throw new Error(`more than ${EVENTS_MAX} events at ${now} us: shorten the run or lower its rates`)
    low = mixNumber(mixNumber(mixNumber(low, now), event.kind * 256 + event.node), event.detail)
    high = mixNumber(mixNumber(high, low), event.detail)
    event.run()
  }

  /** Returns whether the cluster waits only for later timers and for the replication lag. */
  const isAtRest = (): boolean => (ofCluster.nextTime() ?? Infinity) > now && ofCluster.every(isWaiting)

  function suspendIfIdle(): void {
    if (idle === null || !isAtRest()) return
    const end = idle.findEndOfPause(now)
    askAt = now + interval
    if (end <= now) return
    pause = { start: now, end }
    quietPeriod = interval
  }

  /**
   * Ends the pause, and runs the cluster's events before `end`. Of those at `end`, it runs the ones that were posted
   * before the time `postedBefore`.
   */
  function resume(end: Micros, postedBefore: Micros): void {
    if (idle === null || pause === null) return
    now = pause.start
    pause = null
    idle.skipRoutine(end)
    let skippedUntil: number = now
    for (;;) {
      if (now >= skippedUntil && isAtRest())
        skippedUntil = idle.skipHeartbeats(now, ofCluster.nextTimeOf(EVENT_KINDS.apply), end)
      const time = ofCluster.nextTime()
      if (time === null || time > end || (time === end && (ofCluster.peek()?.postedAt ?? 0) >= postedBefore)) break
      runNext(ofCluster, time)
    }
    now = end
    lastPostedAt = postedBefore
  }

  function catchUp(): void {
    if (pause !== null) resume(now, lastPostedAt)
    askAt = Math.max(askAt, now + interval)
  }

  return {
    now: () => now,
    events: () => events,
    fingerprint: () => high.toString(16).padStart(8, '0') + low.toString(16).padStart(8, '0'),
    catchUp,
    disturb() {
      catchUp()
      askAt = now + (now < ALWAYS_SKIPS_FROM ? quietPeriod : interval)
    },
    post(delay, kind, node, detail, run) {
      const heap = kind === EVENT_KINDS.client ? ofClients : ofCluster
      heap.post((now + delay) as Micros, { kind, node, detail, run, postedAt: now, order: posted++ })
    },
    run(until, stop) {
      if (until < now) return
      for (;;) {
        if (pause === null && now >= askAt) suspendIfIdle()
        if (pause !== null) {
          const end = micros(Math.min(pause.end, until))
          if (end <= (ofClients.nextTime() ?? Infinity)) {
            resume(end, micros(0))
            askAt = now + interval
          }
        }
        const heap = pause !== null || ofClients.isAheadOf(ofCluster) ? ofClients : ofCluster
        const time = heap.nextTime()
        if (time === null || time > until) break
        runNext(heap, time)
        if (stop()) return
      }
      now = until
    },
  }
}

const isWaiting = ({ kind }: SimEvent): boolean => kind === EVENT_KINDS.timer || kind === EVENT_KINDS.apply
