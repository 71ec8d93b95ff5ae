/**
 * Pauses Raft's timeouts on all nodes while one node saves or restores a snapshot. Vault keeps sending heartbeats
 * meanwhile, but our node has only one thread, so it would lose its leadership and the log entry of the restore.
 */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import type { Clock } from '../machine/wall-clock.ts'

const START = 0
const END = 1
/** The limit ensures that a pause ends even if the thread that began it dies. */
const PAUSE_MAX: Micros = seconds(90)
/**
 * A pause continues after the snapshot work for this multiple of the work's duration, up to PAUSE_MAX. Sending, storing
 * and applying the restored data also block the threads, for a time that grows with the snapshot's size.
 */
const AFTERMATH_FACTOR = 4

/** The threads share the start and the end of the latest pause. */
export const createPauseTimes = (): BigInt64Array =>
  new BigInt64Array(new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT))

export interface SnapshotPause {
  runPaused(work: () => void): void
  /** Returns how much of the time since the last call was paused. */
  takePausedTime(now: Micros): Micros
}

export function createSnapshotPause(times: BigInt64Array, clock: Clock): SnapshotPause {
  const read = (at: number): number => Number(Atomics.load(times, at))
  const write = (at: number, time: number): void => void Atomics.store(times, at, BigInt(time))
  let countedUntil = clock()
  return {
    runPaused(work) {
      const start = clock()
      const earlierEnd = read(END)
      if (earlierEnd < start) write(START, start)
      write(END, start + PAUSE_MAX)
      work()
      const now = clock()
      write(END, Math.max(earlierEnd, now + Math.min(PAUSE_MAX, AFTERMATH_FACTOR * (now - start))))
    },
    takePausedTime(now) {
      const from = countedUntil
      countedUntil = now
      const end = Math.min(now, read(END))
      return micros(end <= from ? 0 : Math.max(0, end - Math.max(from, read(START))))
    },
  }
}
