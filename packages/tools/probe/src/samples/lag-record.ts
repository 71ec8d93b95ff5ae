/** Summarizes a standby's samples in bounded memory: their percentiles, their timeline, and the stalls among them. */

import { createHistogram, type Histogram } from './histogram.ts'
import { createTimeline, type TimelinePoint } from './timeline.ts'
import type { Sample } from './tracker.ts'

/**
 * What counts as a stall depends on the median, so a sample is judged only after this many later ones, or at the end.
 */
const UNJUDGED_MAX = 2_000
const STALLS_LISTED_MAX = 100
/** A stall is a lag of at least this much more than the median, and at least this many times the median. */
const STALL_MS_MIN = 1_000
const STALL_FACTOR = 4

interface Stall {
  /** The time of the first write that the stall delayed. */
  readonly at: number
  /** The highest lag during the stall. */
  readonly lag: number
}

/** These histograms cover the samples outside of stalls: the estimated lag, and its lower and upper bounds. */
export type UsualLag = Readonly<Record<'lag' | 'low' | 'high', Histogram>>

export interface FinishedRecord {
  readonly all: Histogram
  readonly usual: UsualLag
  readonly stallCount: number
  /** The longest stalls, in order of time. */
  readonly stalls: readonly Stall[]
  readonly timeline: readonly TimelinePoint[]
}

export interface LagRecord {
  readonly all: Histogram
  add(sample: Sample): void
  finish(): FinishedRecord
}

export const findStallThreshold = (median: number): number => Math.max(median + STALL_MS_MIN, median * STALL_FACTOR)

export function createLagRecord(): LagRecord {
  const all = createHistogram()
  const usual = { lag: createHistogram(), low: createHistogram(), high: createHistogram() }
  const timeline = createTimeline()
  const unjudged: Sample[] = []
  const stalls: { at: number; lag: number }[] = []
  let stallCount = 0
  let stallEnd = -Infinity
  let current = { at: 0, lag: 0 }

  function judge(sample: Sample): void {
    const { at, lag, low, weight } = sample
    // The lower bound decides, because at a low rate, polling noise alone can lift the estimate above the threshold.
    const isHigh = low > findStallThreshold(all.quantile(0.5))
    // The last writes of a stall wait only briefly, but they are no part of the usual lag.
    if (at < stallEnd) current.lag = Math.max(current.lag, lag)
    else if (isHigh) beginStall(sample)
    else for (const key of ['lag', 'low', 'high'] as const) usual[key].add(sample[key], weight)
    if (isHigh) stallEnd = Math.max(stallEnd, at + lag)
  }

  function beginStall({ at, lag }: Sample): void {
    if (stalls.length === STALLS_LISTED_MAX) stalls.sort((a, b) => b.lag - a.lag).pop()
    current = { at, lag }
    stalls.push(current)
    stallCount += 1
  }

  return {
    all,
    add(sample) {
      all.add(sample.lag, sample.weight)
      timeline.add(sample.at, sample.lag)
      const oldest = unjudged.push(sample) > UNJUDGED_MAX ? unjudged.shift() : undefined
      if (oldest !== undefined) judge(oldest)
    },
    finish() {
      for (const sample of unjudged.splice(0)) judge(sample)
      return { all, usual, stallCount, stalls: stalls.toSorted((a, b) => a.at - b.at), timeline: timeline.listPoints() }
    },
  }
}
