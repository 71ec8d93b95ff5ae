/** Real time in microseconds since the Unix epoch. It never goes back, and all threads of a cluster agree on it. */

import { micros, type Micros } from '@fourtwelve/protocol'
import { realTime } from './real-time.ts'
import { createSharedNumbers, raiseShared, readShared, replaceShared } from './shared-numbers.ts'

export type Clock = () => Micros

const MICROS_PER_MS = 1000

const readMonotonic = (): number => Math.floor(realTime.now() * MICROS_PER_MS)

/** These are the positions in the shared memory of a clock. */
const START_OFFSET = 0
const REAL_OFFSET = 1
const JUMPED = 2
const LAG_START = 3
const UNKNOWN = Number.MAX_SAFE_INTEGER

/** Jumps of the time of day count once they add up to this, because two clocks cannot be read at the same instant. */
const JUMP_MIN = 100 * MICROS_PER_MS

/** Returns the difference between the time of day and the monotonic clock. A delay in between makes it too low. */
const readEpochOffset = (): number => Date.now() * MICROS_PER_MS - readMonotonic()

/** Creates the shared memory of a clock that starts at `Date.now()` of this thread, even if a test has faked that. */
export const createSharedClock = (): BigInt64Array =>
  createSharedNumbers([Math.round(readEpochOffset()), UNKNOWN, 0, 0])

/** Spikes, traces and random lags count their time from this moment, which can only move forward. */
export const readLagStart = (shared: BigInt64Array): Micros => micros(readShared(shared, LAG_START))

/** Makes the lags of all threads count their time from now, and returns that time. */
export function startLag(shared: BigInt64Array): Micros {
  raiseShared(shared, LAG_START, clockFrom(shared)())
  return readLagStart(shared)
}

export function clockFrom(shared: BigInt64Array): Clock {
  const offset = readShared(shared, START_OFFSET)
  return () => micros(readMonotonic() + offset + readShared(shared, JUMPED))
}

/**
 * Returns a clock that also detects forward jumps of the time of day, and adds them for all threads. The monotonic
 * clock alone would miss the machine's sleep. Call this only in the thread of a node, where no test fakes `Date`.
 */
export function followJumps(shared: BigInt64Array, onJump: () => void): Clock {
  // The offset is read twice, because one that is too low would later look like a jump.
  replaceShared(shared, REAL_OFFSET, UNKNOWN, Math.max(readEpochOffset(), readEpochOffset()))
  const realOffset = readShared(shared, REAL_OFFSET)
  const clock = clockFrom(shared)
  let noticed = readShared(shared, JUMPED)
  return () => {
    const jumped = readEpochOffset() - realOffset
    if (jumped >= noticed + JUMP_MIN) {
      noticed = jumped
      raiseShared(shared, JUMPED, jumped)
      setImmediate(onJump)
    }
    return clock()
  }
}

/** `setTimeout` cannot wait much longer than this, so a longer wait needs several timers. */
const TIMER_MS_MAX = 2_000_000_000

/** Converts a delay for `setTimeout`. It rounds up, because a timer that fires early would find nothing due. */
export const timerMs = (delay: Micros): number => Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(delay / 1000)))
