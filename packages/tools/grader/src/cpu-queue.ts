/**
 * Measures how long processes have been ready to run without getting a CPU. On a busy machine, that time separates the
 * requests of a client that does not wait. Only Linux reports it, and elsewhere it is 0.
 *
 * Only the main thread of each process counts, because other threads often compile or collect garbage while the client
 * really waits.
 */

import { readProcess } from './process-tree.ts'

const NANOS_PER_MS = 1e6
/** The limit keeps a measurement short, because the gateway takes two for each request. */
const PROCESSES_MAX = 16

export class CpuQueueWatch {
  #totalMs = 0
  /** The last reading of each watched process, by its ID. */
  #readings = new Map<number, number>()

  /** Watches these processes from now on, in place of the earlier ones. */
  watch(pids: readonly number[]): void {
    this.readTotalMs()
    this.#readings = takeReadings(pids.slice(0, PROCESSES_MAX))
  }

  /** Returns the sum of the times that all processes have spent in the queue while they were watched. */
  readTotalMs(): number {
    const readings = takeReadings([...this.#readings.keys()])
    for (const [pid, ms] of readings) this.#totalMs += Math.max(0, ms - (this.#readings.get(pid) ?? ms))
    this.#readings = readings
    return this.#totalMs
  }
}

/** The second number of `schedstat` is the time in the queue. */
const takeReadings = (pids: readonly number[]): Map<number, number> =>
  new Map(
    pids.flatMap((pid) =>
      readProcess(pid, 'schedstat').map((text) => [pid, Number(text.split(' ')[1] ?? 0) / NANOS_PER_MS] as const),
    ),
  )
