/** Finds the request that shows best how a client retries. */

import { listAttempts, type Exchange } from '../gateway/exchanges.ts'

/** Returns the attempts of the request that was repeated most often after one of these failures. */
export function findLongestRetries(all: readonly Exchange[], failures: readonly Exchange[]): readonly Exchange[] {
  const descended = new Set(failures)
  let longest = failures[0]
  for (const each of all) {
    if (each.previous === null || !descended.has(each.previous)) continue
    descended.add(each)
    if (each.attempt > (longest?.attempt ?? 0)) longest = each
  }
  return longest === undefined ? [] : listAttempts(longest)
}
