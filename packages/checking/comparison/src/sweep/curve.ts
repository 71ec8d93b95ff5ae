/**
 * How the shares of harmed jobs change along an axis, such as the lag. A curve starts with a few round values, and gets
 * more where it bends.
 */

import { failedInterval, type JobTotals } from '../measuring/results.ts'
import { roundTo, roundValues, type Range, type Search } from './search.ts'

export interface CurvePoint {
  readonly x: number
  readonly failedShare: number
  /** The share of jobs that read a stale value or missed a hand-over. */
  readonly oldValueShare: number
  /** Whether a node has more work than it can do. */
  readonly isFull?: boolean
  /** Whether the sample shows no harm, but a repeat of `run` does. */
  readonly hasHarmInRepeat?: boolean
}

/** The number of jobs wanted at each point. The 95% interval of a share is then at most 5 points to each side. */
const JOBS_MIN = 400
const RUNS_MAX = 4

/**
 * Whether a point needs a run with the next seed. More jobs find rarer failures, so break points agree only if their
 * points have the same sample.
 */
export const isSampleTooSmall = (runs: number, jobs: number): boolean => runs < RUNS_MAX && jobs < JOBS_MIN

/** Returns whether more jobs would hardly move a break point: some jobs fail, and clearly more or fewer than half. */
export function settlesBreakPoints(totals: JobTotals): boolean {
  const { low, high } = failedInterval(totals)
  return totals.failed > 0 && (high < HALF || low > HALF)
}

const HALF = 0.5

/** The approximate limit on the number of values with which a curve starts. */
const FIRST_VALUES_MAX = 13
const POINTS_MAX = 40
/** A curve is not refined between values that are closer than this share of the range. */
const RESOLUTION = 1 / 200
/** A curve counts as bending between two neighbors whose shares of failed jobs differ by more than this. */
const FAILED_STEP = 0.15
/** The same limit as FAILED_STEP for the share of stale jobs. It is higher, because that curve matters less. */
const OLD_VALUE_STEP = 0.4

/**
 * Stale reads can end at a high lag, at which a standby forwards or refuses the request instead. If the built-in jobs
 * are harmed only between two lags, that span includes one of these lags, in milliseconds.
 */
const LAGS_OF_PASSING_HARM = [1_000, 30]

/**
 * Plans the search along a curve. With `skipsFlatParts`, which is only for the lag of the built-in jobs, the search
 * runs hardly any value between two points that have the same `cell` in a chart.
 */
export function planCurveSearch(range: Range, skipsFlatParts: boolean): Search<CurvePoint & { readonly cell: string }> {
  const { from, to, precision } = range
  const gapMin = Math.max(precision, (to - from) * RESOLUTION)
  const bisect = (below: number, above: number): number | null =>
    above - below <= gapMin ? null : roundTo(precision, (below + above) / 2)
  const even = roundValues(range, FIRST_VALUES_MAX)
  // Harm often begins just above the lowest value, so the search can save all steps of a bisection toward that value.
  const lowest: number[] = []
  for (let x = bisect(from, even[1] ?? to); x !== null && x !== lowest[0]; x = bisect(from, x)) lowest.unshift(x)
  const grid = skipsFlatParts ? [...lowest, ...even.slice(1)] : []
  const riskyLags = LAGS_OF_PASSING_HARM.filter((lag) => from < lag && lag < to).flatMap((lag) =>
    grid.toSorted((a, b) => Math.abs(a - lag) - Math.abs(b - lag)).slice(0, 1),
  )
  return {
    first: skipsFlatParts ? [from, to] : even,
    likeliest: lowest[0],
    grid,
    findRequiredValue: (below, above) =>
      isHarmed(below) || isHarmed(above) ? undefined : riskyLags.find((x) => below.x < x && x < above.x),
    isFlat: (below, above) => below.cell === above.cell && !startsHarm(below, above),
    changes: bends,
    bisect,
    pointsMax: POINTS_MAX,
  }
}

const isHarmed = ({ failedShare, oldValueShare, hasHarmInRepeat = false }: CurvePoint): boolean =>
  failedShare + oldValueShare > 0 || hasHarmInRepeat

function startsHarm(a: CurvePoint, b: CurvePoint): boolean {
  const startsToFail = (a.failedShare === 0) !== (b.failedShare === 0)
  // The end of stale reads is not refined, because they usually end only where the jobs fail instead.
  const startsToReadStale = a.oldValueShare === 0 && b.oldValueShare > 0
  return startsToFail || startsToReadStale || (!isHarmed(a) && isHarmed(b))
}

const bends = (a: CurvePoint, b: CurvePoint): boolean =>
  startsHarm(a, b) ||
  Math.abs(a.failedShare - b.failedShare) > FAILED_STEP ||
  Math.abs(a.oldValueShare - b.oldValueShare) > OLD_VALUE_STEP

/**
 * - `stops-being-enough`: the highest value up to which no job fails.
 * - `never-enough`: jobs already fail at the lowest value.
 * - `half-of-jobs-fail`: the value at which half of the jobs fail, interpolated between two points.
 * - `old-values`: the lowest value at which jobs read a stale value.
 * - `harm-in-repeat`: the lowest value at which `run` finds harm, if the samples show none up to there.
 * - `node-full`: the lowest value at which a node had more work than it can do.
 */
export const BREAK_POINT_KINDS = [
  'stops-being-enough',
  'never-enough',
  'half-of-jobs-fail',
  'old-values',
  'harm-in-repeat',
  'node-full',
] as const

export type BreakPointKind = (typeof BREAK_POINT_KINDS)[number]

export interface BreakPoint {
  readonly kind: BreakPointKind
  readonly x: number
  /** The two points between which the curve breaks. They are absent if it has broken at its first point. */
  readonly between?: readonly [number, number]
}

/**
 * Finds where a mitigation stops working, from the measured points alone. The list is empty if it works at all of them.
 */
export function breakPoints(points: readonly CurvePoint[]): readonly BreakPoint[] {
  const sorted = points.toSorted((a, b) => a.x - b.x)
  const findStart = (kind: BreakPointKind, at: number): readonly BreakPoint[] => {
    const [point, before] = [sorted[at], sorted[at - 1]]
    return point === undefined ? [] : [{ kind, x: point.x, ...(before && { between: [before.x, point.x] }) }]
  }
  const harmedAt = sorted.findIndex(isHarmed)
  const full = sorted.find(({ isFull }) => isFull === true)
  return [
    ...(sorted[harmedAt]?.hasHarmInRepeat === true ? findStart('harm-in-repeat', harmedAt) : []),
    ...failurePoints(sorted),
    ...findStart(
      'old-values',
      sorted.findIndex(({ oldValueShare }) => oldValueShare > 0),
    ),
    ...(full === undefined ? [] : [{ kind: 'node-full', x: full.x } as const]),
  ]
}

function failurePoints(sorted: readonly CurvePoint[]): readonly BreakPoint[] {
  const at = sorted.findIndex(({ failedShare }) => failedShare > 0)
  const [first, before] = [sorted[at], sorted[at - 1]]
  if (first === undefined) return []
  const half = crossing(sorted, HALF)
  return [
    before === undefined
      ? { kind: 'never-enough', x: first.x }
      : { kind: 'stops-being-enough', x: before.x, between: [before.x, first.x] },
    ...(half === null ? [] : [{ kind: 'half-of-jobs-fail', ...half } as const]),
  ]
}

/**
 * No break point is interpolated between points that exceed both limits: NEAR in x, and FAILED_STEP_MAX in failures.
 */
const NEAR = 2 * RESOLUTION
const FAILED_STEP_MAX = 0.5

/**
 * Returns where the share of failed jobs first rises to `share`. Returns null if it never does, is there from the
 * start, or rises steeply between two points that are far apart.
 */
function crossing(sorted: readonly CurvePoint[], share: number): Omit<BreakPoint, 'kind'> | null {
  const at = sorted.findIndex(({ failedShare }) => failedShare >= share)
  const above = sorted[at]
  const below = sorted[at - 1]
  if (above === undefined || below === undefined) return null
  const range = (sorted.at(-1)?.x ?? 0) - (sorted[0]?.x ?? 0)
  const isSteep = above.failedShare - below.failedShare > FAILED_STEP_MAX
  if (isSteep && above.x - below.x > NEAR * range) return null
  const part = (share - below.failedShare) / (above.failedShare - below.failedShare)
  return { x: below.x + part * (above.x - below.x), between: [below.x, above.x] }
}
