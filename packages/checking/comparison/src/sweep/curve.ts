/**
 * How the results of a mitigation change along an axis, such as the lag. A curve starts with a few round values, and
 * gets more where it bends.
 *
 * Invariant: the next values depend on the points so far only, so a curve can be continued, or run elsewhere.
 */

export interface CurvePoint {
  readonly x: number
  readonly failedShare: number
  /** The share of jobs that read a stale value or missed a hand-over. */
  readonly oldValueShare: number
  /** Whether a node has more work than it can do. */
  readonly isFull?: boolean
}

export interface Range {
  readonly from: number
  readonly to: number
  /** Values between the ends are multiples of this. */
  readonly precision: number
}

/** The number of jobs wanted at each point. The 95% interval of a share is then at most 5 points to each side. */
const JOBS_MIN = 400
const RUNS_MAX = 4

/**
 * Whether a point needs a run with the next seed. More jobs find rarer failures, so break points agree only if their
 * points have the same sample.
 */
export const isSampleTooSmall = (runs: number, jobs: number): boolean => runs < RUNS_MAX && jobs < JOBS_MIN

/** The approximate limit on the number of values with which a curve starts. */
const FIRST_VALUES_MAX = 13
const POINTS_MAX = 40
/** A curve is not refined between values that are closer than this share of the range. */
const RESOLUTION = 1 / 200
/** A curve counts as bending between two neighbors whose shares of failed jobs differ by more than this. */
const FAILED_STEP = 0.15
/** The same limit as FAILED_STEP for the share of stale jobs. It is higher, because that curve matters less. */
const OLD_VALUE_STEP = 0.4

/** The values to run next, in increasing order. None if the curve is finished. */
export function nextValues(range: Range, points: readonly CurvePoint[]): readonly number[] {
  if (points.length === 0) return roundValues(range, FIRST_VALUES_MAX)
  const smallest = (range.to - range.from) * RESOLUTION
  const sorted = points.toSorted((a, b) => a.x - b.x)
  return sorted
    .flatMap((point, at) => {
      const next = sorted[at + 1]
      if (next === undefined || next.x - point.x <= smallest || !bends(point, next)) return []
      const middle = roundTo(range.precision, (point.x + next.x) / 2)
      return middle > point.x && middle < next.x ? [middle] : []
    })
    .slice(0, Math.max(0, POINTS_MAX - points.length))
}

/** Rounds to a multiple of `precision`. It divides by the inverse, because multiplying by 0.01 adds rounding errors. */
export const roundTo = (precision: number, value: number): number =>
  Math.round(value / precision) / Math.round(1 / precision)

function bends(a: CurvePoint, b: CurvePoint): boolean {
  const startsToFail = (a.failedShare === 0) !== (b.failedShare === 0)
  // The end of stale reads is not refined, because they usually end only where the jobs fail instead.
  const startsToReadStale = a.oldValueShare === 0 && b.oldValueShare > 0
  return (
    startsToFail ||
    startsToReadStale ||
    Math.abs(a.failedShare - b.failedShare) > FAILED_STEP ||
    Math.abs(a.oldValueShare - b.oldValueShare) > OLD_VALUE_STEP
  )
}

/** Returns both ends of the range and round numbers between them, at most about `valuesMax` values in all. */
export function roundValues({ from, to, precision }: Range, valuesMax: number): readonly number[] {
  const step = roundStep((to - from) / (valuesMax - 1), precision)
  const inner: number[] = []
  for (let nth = Math.floor(from / step) + 1; nth * step < to; nth += 1) inner.push(roundTo(precision, nth * step))
  return [from, ...inner, to]
}

/** Returns the smallest of 1, 2, 5, 10, 20, 50, ... times the precision that is at least `least`. */
function roundStep(least: number, precision: number): number {
  let power = precision
  while (power * 10 < least) power *= 10
  return [1, 2, 5, 10].map((digit) => digit * power).find((step) => step >= least) ?? 10 * power
}

/**
 * - `stops-being-enough`: the highest value up to which no job fails.
 * - `never-enough`: jobs already fail at the lowest value.
 * - `half-of-jobs-fail`: the value at which half of the jobs fail, interpolated between two points.
 * - `old-values`: the lowest value at which jobs read a stale value.
 * - `node-full`: the lowest value at which a node had more work than it can do.
 */
export type BreakPointKind = 'stops-being-enough' | 'never-enough' | 'half-of-jobs-fail' | 'old-values' | 'node-full'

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
  const oldAt = sorted.findIndex(({ oldValueShare }) => oldValueShare > 0)
  const [old, fresh] = [sorted[oldAt], sorted[oldAt - 1]]
  const full = sorted.find(({ isFull }) => isFull === true)
  return [
    ...failurePoints(sorted),
    ...(old === undefined
      ? []
      : [{ kind: 'old-values', x: old.x, ...(fresh && { between: [fresh.x, old.x] as const }) } as const]),
    ...(full === undefined ? [] : [{ kind: 'node-full', x: full.x } as const]),
  ]
}

function failurePoints(sorted: readonly CurvePoint[]): readonly BreakPoint[] {
  const at = sorted.findIndex(({ failedShare }) => failedShare > 0)
  const [first, before] = [sorted[at], sorted[at - 1]]
  if (first === undefined) return []
  const half = crossing(sorted, 0.5)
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
