/** A tally has the figures of one client, or of all clients together. */

import { COUNT_NAMES, type CountName } from '../model/metrics.ts'
import { Latencies } from './latencies.ts'

export type Counts = Record<CountName, number>

const noCounts = (): Counts => Object.fromEntries(COUNT_NAMES.map((name) => [name, 0])) as Counts

export interface Tally {
  readonly counts: Counts
  readonly latencies: Latencies
  /** A job's time leaves out its wait for a hand-over, and is Infinity if the job failed. */
  readonly jobTimes: Latencies
  readonly load: JobLoad
}

/** Counts what the finished jobs have sent to the active node. */
export interface JobLoad {
  forwardedJobs: number
  activeRequests: number
  /** This is the sum of the squares of each job's `activeRequests`. */
  activeSquares: number
}

export const newTally = (): Tally => ({
  counts: noCounts(),
  latencies: new Latencies(),
  jobTimes: new Latencies(),
  load: { forwardedJobs: 0, activeRequests: 0, activeSquares: 0 },
})
