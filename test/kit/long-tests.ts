/**
 * Leaves tests to `npm run test:long`. Other runs declare such a test as skipped, in a suite with a fixed name, so that
 * `.ci/summary.js` can count what CI leaves out.
 */

import { describe } from 'vitest'
import { declareLeftOut, IS_LONG, type LeftOut, takeSample } from './row-samples.ts'

export { IS_LONG }

const LEFT_TO_LONG: LeftOut = 'left to test:long'

/** Runs the tests that `declare` declares only in `test:long`. */
export function leaveToLong(declare: () => unknown): void {
  if (IS_LONG) declare()
  else describe.skip(LEFT_TO_LONG, () => void declare())
}

/** Returns the rows of a table in `test:long`. Other runs get no rows, and count them. */
export function leaveRowsToLong<Row>(rows: readonly Row[]): readonly Row[] {
  if (IS_LONG) return rows
  declareLeftOut(LEFT_TO_LONG, rows)
  return []
}

/**
 * Returns every `nth` row of a slow table, and leaves the others to `test:long`. The commit decides which row is the
 * first, so CI reaches all rows over time, and gives the same result whenever it tests the same commit.
 */
export const sampleRows = <Row>(nth: number, rows: readonly Row[]): readonly Row[] =>
  IS_LONG ? rows : takeSample(nth, rows, LEFT_TO_LONG)
