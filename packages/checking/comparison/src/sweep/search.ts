/**
 * Searches a range for the values at which a file begins and ceases to pass.
 *
 * Invariant: the next values depend only on the points so far, so a search can be continued, or run on another machine.
 */

import { roundTo, roundValues, type Range } from './curve.ts'

export interface TriedValue {
  readonly x: number
  /** The names of what prevents a pass at this value, such as a threshold. The list is empty if the value works. */
  readonly obstacles: readonly string[]
}

/** A search starts by trying about this many values, which are spread over the whole range. */
const FIRST_VALUES_MAX = 7
const TRIED_VALUES_MAX = 120
/** The search tries values with this many significant digits, so that neighboring values differ by at most 1%. */
const DIGITS = 3

/** Returns the values to try next, in increasing order. The list is empty if the search is finished. */
export function nextTriedValues(range: Range, isExact: boolean, tried: readonly TriedValue[]): readonly number[] {
  if (tried.length === 0) return roundValues(range, FIRST_VALUES_MAX)
  const sorted = tried.toSorted((a, b) => a.x - b.x)
  return sorted
    .flatMap((below, at) => {
      const above = sorted[at + 1]
      if (above === undefined || !mayHideEnd(below, above)) return []
      const half = (below.x + above.x) / 2
      const digit = isExact ? 0 : Number(`1e${Number(half.toExponential().split('e')[1]) + 1 - DIGITS}`)
      const middle = digit > 1 ? Math.round(half / digit) * digit : roundTo(Math.max(digit, range.precision), half)
      return middle > below.x && middle < above.x ? [middle] : []
    })
    .slice(0, Math.max(0, TRIED_VALUES_MAX - tried.length))
}

/**
 * Returns whether the verdict may change between two values. That is possible even if both fail, as long as their
 * reasons differ. For example, a short pause harms jobs, and a long pause misses a threshold.
 */
const mayHideEnd = ({ obstacles: below }: TriedValue, { obstacles: above }: TriedValue): boolean =>
  below.length + above.length > 0 && !below.some((obstacle) => above.includes(obstacle))
