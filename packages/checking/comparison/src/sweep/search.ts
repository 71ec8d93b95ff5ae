/**
 * Searches a range for the values at which an outcome changes. The search tries some values, and then bisects between
 * the neighbors whose outcomes differ.
 *
 * Invariant: the next values depend only on the points so far, so a search can be continued, or run on another machine.
 */

export interface Range {
  readonly from: number
  readonly to: number
  /** Values between the ends are multiples of this. */
  readonly precision: number
}

export interface Search<Point> {
  /** The search always tries these values, which include both ends of the range. */
  readonly first: readonly number[]
  /** The search also tries these increasing values, except between two points for which `isFlat` is true. */
  readonly grid: readonly number[]
  /** The outcome often changes at this value of the grid, so the search tries it before the others. */
  readonly likeliest?: number | undefined
  /** Returns a value that must be tried between two points, even if `isFlat` is true for them. */
  readonly findRequiredValue?: (below: Point, above: Point) => number | undefined
  readonly isFlat: (below: Point, above: Point) => boolean
  /** Returns whether the search must bisect between two points that have no value of the grid between them. */
  readonly changes: (below: Point, above: Point) => boolean
  /** Returns the value to try between two others, or null if they are close enough. */
  readonly bisect: (below: number, above: number) => number | null
  readonly pointsMax: number
}

/** Returns the values to try next, in increasing order. The list is empty if the search is finished. */
export function nextValues<Point extends { readonly x: number }>(
  { first, grid, likeliest, findRequiredValue, isFlat, changes, bisect, pointsMax }: Search<Point>,
  tried: readonly Point[],
): readonly number[] {
  if (tried.length === 0) return [...new Set(first)].toSorted((a, b) => a - b)
  const sorted = tried.toSorted((a, b) => a.x - b.x)
  return sorted
    .flatMap((below, at) => {
      const above = sorted[at + 1]
      if (above === undefined) return []
      const required = findRequiredValue?.(below, above)
      if (required !== undefined) return required
      const isBetween = (x: number): boolean => below.x < x && x < above.x
      const inside = grid.filter(isBetween)
      const next = inside.find((x) => x === likeliest) ?? inside[Math.floor((inside.length - 1) / 2)]
      if (next !== undefined) return isFlat(below, above) ? [] : next
      const middle = changes(below, above) ? bisect(below.x, above.x) : null
      return middle !== null && isBetween(middle) ? middle : []
    })
    .slice(0, Math.max(0, pointsMax - tried.length))
}

/** Rounds to a multiple of `precision`. It divides by the inverse, because multiplying by 0.01 adds rounding errors. */
export const roundTo = (precision: number, value: number): number =>
  Math.round(value / precision) / Math.round(1 / precision)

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
