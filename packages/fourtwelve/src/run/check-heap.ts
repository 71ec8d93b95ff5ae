/** Stops a run before Node would crash. A scenario does not tell in advance how much memory its requests will take. */

import { UserError } from '@fourtwelve/files'
import { getHeapStatistics } from 'node:v8'

const HEAP_PERCENT_MAX = 85

/** Throws UserError if the heap is nearly full. */
export function checkHeap(): void {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics()
  if (used <= (limit * HEAP_PERCENT_MAX) / 100) return
  const more = 4 * Math.round(limit / 2 ** 20)
  throw new UserError(
    `the run needs more memory than Node has: reduce the rates or the duration, or set NODE_OPTIONS=--max-old-space-size=${more}`,
  )
}
