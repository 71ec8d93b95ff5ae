/** Turns the live jobs of one row into its figures, and decides which of those the machine has distorted. */

import { sum } from '@fourtwelve/protocol'
import { combineCpu, divideCpu } from '../measuring/cpu-time.ts'
import { Latencies } from '../measuring/latencies.ts'
import { isDistorted, isOverloaded, isStall } from '../measuring/overload.ts'
import type { LiveFigures } from './result.ts'

/** The times of a job are in milliseconds, and count from its scheduled start. */
export interface Job {
  readonly creationMs: number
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
  readonly #creations = new Latencies()
  readonly #cpuMicros: (number | null)[] = []
  #failed = 0
  #rejections = 0
  #forwarded = 0

  add({ creationMs, totalMs, waitedMs, isDone, rejections, isForwarded }: Job): void {
    this.#creations.add(creationMs)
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
    return isOverloaded(this.#creations) || isStall(this.#creations.percentile(100) ?? 0) || this.#isDistortedAt(50)
  }

  #isDistortedAt(percentile: 50 | 99): boolean {
    return isDistorted(this.#totals, this.#waits, percentile)
  }

  summarize(): LiveFigures {
    const jobs = this.#totals.count
    return {
      p50Ms: this.#totals.percentile(50),
      p99Ms: this.#totals.percentile(99),
      isOverloaded: this.isOverloaded,
      isP99Disturbed: this.isOverloaded || this.#isDistortedAt(99),
      failed: this.#failed / jobs,
      rejections: this.#rejections / jobs,
      forwarded: this.#forwarded / jobs,
      activeCpuMicros: divideCpu(combineCpu(this.#cpuMicros, sum), jobs),
    }
  }
}
