/** Turns the live jobs of one row into its figures, and decides which of those the machine has distorted. */

import { sum } from '@fourtwelve/protocol'
import { combineCpu, divideCpu } from '../measuring/cpu-time.ts'
import { Latencies } from '../measuring/latencies.ts'
import { disturbsP99, findDelay, isOverloaded, isStall } from '../measuring/overload.ts'
import type { LiveFigures } from './result.ts'

/** The times of a job are in milliseconds, and count from its scheduled start. */
export interface Job {
  readonly totalMs: number
  /** The mitigation causes this part of `totalMs`: the waits between retries, and the lag of a forwarded read. */
  readonly waitedMs: number
  readonly isDone: boolean
  readonly rejections: number
  readonly isForwarded: boolean
}

export class JobTally {
  readonly #totals = new Latencies()
  readonly #waits = new Latencies()
  readonly #delays = new Latencies()
  readonly #cpuMicros: (number | null)[] = []
  #failed = 0
  #rejections = 0
  #forwarded = 0

  add({ totalMs, waitedMs, isDone, rejections, isForwarded }: Job): void {
    this.#delays.add(findDelay(totalMs, waitedMs))
    if (isDone) {
      this.#totals.add(totalMs)
      this.#waits.add(waitedMs)
    } else {
      this.#totals.addFailure()
      this.#waits.addFailure()
      this.#failed += 1
    }
    this.#rejections += rejections
    this.#forwarded += Number(isForwarded)
  }

  addCpu(micros: number | null): void {
    this.#cpuMicros.push(micros)
  }

  get isOverloaded(): boolean {
    return isOverloaded(this.#delays) || isStall(this.#delays.percentile(100) ?? 0)
  }

  summarize(): LiveFigures {
    const jobs = this.#totals.count
    const p99Ms = this.#totals.percentile(99)
    return {
      p50Ms: this.#totals.percentile(50),
      p99Ms,
      isOverloaded: this.isOverloaded,
      isP99Disturbed: this.isOverloaded || disturbsP99(p99Ms ?? 0, this.#waits.percentile(99) ?? 0),
      failed: this.#failed / jobs,
      rejections: this.#rejections / jobs,
      forwarded: this.#forwarded / jobs,
      activeCpuMicros: divideCpu(combineCpu(this.#cpuMicros, sum), jobs),
    }
  }
}
