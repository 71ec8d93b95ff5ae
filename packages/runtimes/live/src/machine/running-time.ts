/**
 * The running time of a live cluster is its clock minus all stalls. A stall is time in which the thread of a node did
 * not return to its event loop, because the machine was busy, suspended or asleep. All nodes share that machine, so a
 * stall is no evidence that one has failed, and the timeouts that detect failures count only running time.
 *
 * Each thread sets a deadline for itself again and again, and the running time cannot pass the earliest deadline. The
 * thread of a node with an injected fault, even `pause`, keeps doing so.
 *
 * Invariant: all threads see the same running time, so a leader's lease still ends before its followers vote again.
 */

import { micros, milliseconds, type Micros } from '@fourtwelve/protocol'
import { createSharedNumbers, raiseShared, readShared, replaceShared, writeShared } from './shared-numbers.ts'
import { timerMs, type Clock } from './wall-clock.ts'

/** These are the positions in shared memory. The deadlines of the other threads follow that of the first. */
const STALLED = 0
const LAST_RUNNING_TIME = 1
const FIRST_DEADLINE = 2
const NO_DEADLINE = Number.MAX_SAFE_INTEGER

/**
 * A heartbeat and its response need up to six turns of event loops, and have 0.4 election timeouts to renew the lease.
 * A turn therefore counts as at most this share of an election timeout.
 */
const TURN_SHARE = 1 / 16
/**
 * One turn of an event loop counts as at most this much running time, however long the election timeout is. Otherwise,
 * a stall could count as enough time to trigger the other, shorter timeouts.
 */
const TURN_MAX: Micros = milliseconds(100)

/** One thread's access to the running time. */
export interface RunningTimeShare {
  readonly numbers: BigInt64Array
  /** The number of the thread, from 0. */
  readonly thread: number
}

export interface Moment {
  readonly now: Micros
  /** The length of all stalls until `now`. */
  readonly stalled: Micros
}

export interface StallWatch {
  readonly readMoment: () => Moment
  /** Sets this thread's deadline once, so the running time soon stands still until `run` or `stop`. */
  hold(): void
  /** Keeps renewing this thread's deadline. */
  run(): void
  stop(): void
}

export const createRunningTime = (threads: number): BigInt64Array =>
  createSharedNumbers([0, 0, ...Array.from({ length: threads }, () => NO_DEADLINE)])

/** Returns the running time at the last renewal of a deadline. It reads no clock, which a test might have faked. */
export const readRunningTime = (numbers: BigInt64Array): Micros => micros(readShared(numbers, LAST_RUNNING_TIME))

/** Lets the running time continue without a thread that has ended. */
export function removeDeadline({ numbers, thread }: RunningTimeShare): void {
  writeShared(numbers, FIRST_DEADLINE + thread, NO_DEADLINE)
}

export function createStallWatch(share: RunningTimeShare, clock: Clock, electionTimeout: Micros): StallWatch {
  const { numbers, thread } = share
  const longestTurn = Math.min(TURN_MAX, Math.ceil(electionTimeout * TURN_SHARE))
  let timer: NodeJS.Timeout | undefined

  function findLimit(): number {
    let earliest = NO_DEADLINE
    for (let at = FIRST_DEADLINE; at < numbers.length; at++) earliest = Math.min(earliest, readShared(numbers, at))
    // A thread's first deadline may have passed before it is written, and must not set the running time back.
    return Math.max(earliest, readRunningTime(numbers))
  }

  function readMoment(): Moment {
    // The loop repeats only if another thread has counted a stall between these lines.
    for (;;) {
      const counted = readShared(numbers, STALLED)
      const now = clock()
      const stalled = micros(Math.max(counted, now - findLimit()))
      if (replaceShared(numbers, STALLED, counted, stalled)) return { now, stalled }
    }
  }

  function renewDeadline(): void {
    const { now, stalled } = readMoment()
    raiseShared(numbers, LAST_RUNNING_TIME, now - stalled)
    writeShared(numbers, FIRST_DEADLINE + thread, now - stalled + longestTurn)
  }

  function hold(): void {
    clearInterval(timer)
    renewDeadline()
  }

  return {
    readMoment,
    hold,
    run() {
      hold()
      timer = setInterval(renewDeadline, timerMs(micros(Math.floor(longestTurn / 2))))
    },
    stop() {
      clearInterval(timer)
      removeDeadline(share)
    },
  }
}
