/** Samples tables that are too large even for `test:long`. Each round of `npm run search` runs another sample. */

import { FIRST_SEED, IS_SEARCH, joinSearch } from './random-runs.ts'
import { declareLeftOut, IS_LONG, takeSample } from './row-samples.ts'

/** Returns every `nth` row. The commit decides which row is the first, and in a search the seed does. */
export function searchRows<Row>(nth: number, rows: readonly Row[]): readonly Row[] {
  joinSearch()
  return takeSample(nth, rows, 'left to search', IS_SEARCH ? FIRST_SEED : undefined)
}

/** Returns the sample of `searchRows` in `test:long` and in a search, and no rows in CI. */
export function searchLongRows<Row>(nth: number, rows: readonly Row[]): readonly Row[] {
  if (IS_LONG || IS_SEARCH) return searchRows(nth, rows)
  declareLeftOut('left to search', rows)
  return []
}
