/**
 * Pauses Raft's timeouts on all nodes while one node saves or restores a snapshot. Vault keeps sending heartbeats
 * meanwhile, but our node has only one thread, so it would lose its leadership and the log entry of the restore.
 */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import type { Moment } from '../machine/running-time.ts'
import { createSharedNumbers, readShared, writeShared } from '../machine/shared-numbers.ts'

const START = 0
const END = 1
/** The limit ensures that a pause ends even if the thread that began it dies. */
const PAUSE_MAX: Micros = seconds(90)
/**
 * A pause continues after the snapshot work for this multiple of the work's duration, up to PAUSE_MAX. Sending, storing
 * and applying the restored data also block the threads, for a time that grows with the snapshot's size.
 */
const AFTERMATH_FACTOR = 4

/** The threads share the start and the end of the latest pause. Both are running times, so no stall counts twice. */
export const createPauseTimes = (): BigInt64Array => createSharedNumbers([0, 0])

export interface SnapshotPause {
  runPaused(work: () => void): void
  /** Returns how much of the running time since the last call was paused. */
  takePausedTime(moment: Moment): Micros
}

const toRunningTime = ({ now, stalled }: Moment): number => now - stalled

export function createSnapshotPause(times: BigInt64Array, readMoment: () => Moment): SnapshotPause {
  let countedUntil = toRunningTime(readMoment())
  return {
    runPaused(work) {
      const before = readMoment()
      const start = toRunningTime(before)
      const earlierEnd = readShared(times, END)
      if (earlierEnd < start) writeShared(times, START, start)
      writeShared(times, END, start + PAUSE_MAX)
      work()
      const after = readMoment()
      const aftermath = Math.min(PAUSE_MAX, AFTERMATH_FACTOR * (after.now - before.now))
      writeShared(times, END, Math.max(earlierEnd, toRunningTime(after) + aftermath))
    },
    takePausedTime(moment) {
      const from = countedUntil
      countedUntil = toRunningTime(moment)
      const end = Math.min(countedUntil, readShared(times, END))
      return micros(end <= from ? 0 : Math.max(0, end - Math.max(from, readShared(times, START))))
    },
  }
}
