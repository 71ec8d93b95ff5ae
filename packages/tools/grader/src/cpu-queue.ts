/**
 * Measures how long processes have been ready to run without getting a CPU. On a busy machine, that time separates the
 * requests of a client that does not wait. Only Linux reports it, and elsewhere it is 0.
 *
 * Only the main thread of each process counts, because other threads often compile or collect garbage while the client
 * really waits.
 */

import { readSchedule } from './process-state.ts'

/** Only this many of the client's processes are watched, because each one costs two file reads per request. */
const PROCESSES_MAX = 16

export class CpuQueueWatch {
  #totalMs = 0
  /** Maps each watched process ID to its time in the CPU queue when it was last read. The grader comes first. */
  #readings = new Map<number, number>()

  /** From now on, watches the grader and those of the client's processes that can have sent the current request. */
  watch(connected: readonly number[]): void {
    this.readTotalMs()
    this.#readings = takeReadings([process.pid, ...connected.slice(0, PROCESSES_MAX)])
  }

  /** Returns the total delay so far. The client's processes queue in parallel, so only the slowest of them counts. */
  readTotalMs(): number {
    const readings = takeReadings([...this.#readings.keys()])
    const [grader = 0, ...client] = Array.from(readings, ([pid, ms]) => ms - (this.#readings.get(pid) ?? ms))
    this.#totalMs += grader + Math.max(0, ...client)
    this.#readings = readings
    return this.#totalMs
  }
}

const takeReadings = (pids: readonly number[]): Map<number, number> =>
  new Map(
    pids.flatMap((pid) => {
      const [, queuedMs] = readSchedule(pid) ?? []
      return queuedMs === undefined ? [] : [[pid, queuedMs] as const]
    }),
  )
