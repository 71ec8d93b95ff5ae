/** Records the lag over time in bounded memory. When the points run out, each pair of neighbors is merged. */

const POINTS_MAX = 480
const FIRST_STEP_MS = 250

export interface TimelinePoint {
  /** Seconds since the start of the probe. */
  readonly at_s: number
  readonly mean_ms: number
  readonly max_ms: number
}

export interface Timeline {
  add(at: number, ms: number): void
  /** Returns the points in order of time. A period without samples has no point. */
  listPoints(): readonly TimelinePoint[]
}

interface Bucket {
  readonly count: number
  readonly timeSum: number
  readonly sum: number
  readonly max: number
}

export const roundTenth = (value: number): number => Math.round(value * 10) / 10

export function createTimeline(): Timeline {
  let step = FIRST_STEP_MS
  let buckets = new Map<number, Bucket>()
  const merge = (place: number, added: Bucket): void => {
    const { count = 0, timeSum = 0, sum = 0, max = 0 } = buckets.get(place) ?? {}
    buckets.set(place, {
      count: count + added.count,
      timeSum: timeSum + added.timeSum,
      sum: sum + added.sum,
      max: Math.max(max, added.max),
    })
  }
  return {
    add(at, ms) {
      for (; at >= step * POINTS_MAX; step *= 2) {
        const finer = buckets
        buckets = new Map()
        for (const [place, bucket] of finer) merge(Math.floor(place / 2), bucket)
      }
      merge(Math.floor(at / step), { count: 1, timeSum: at, sum: ms, max: ms })
    },
    listPoints: () =>
      [...buckets.values()]
        .map(({ count, timeSum, sum, max }) => ({
          at_s: Math.round(timeSum / count / 10) / 100,
          mean_ms: roundTenth(sum / count),
          max_ms: roundTenth(max),
        }))
        .toSorted((a, b) => a.at_s - b.at_s),
  }
}
