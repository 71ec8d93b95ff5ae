/** Detects a client that hammers a server under changing paths, so that none of its requests looks like a retry. */

import { WAIT_MS_MIN, type Exchange } from '../gateway/exchanges.ts'

/**
 * The number of extra requests in a row, each sent without a wait after a refusal, that counts as a storm. The limit is
 * higher than that for retries, because a client may try to clean up several paths after an error.
 */
export const HASTY_REQUESTS_MAX = 20

/**
 * Returns a function that takes each refused request in turn, and returns whether the client is now sending a storm. A
 * request that the baseline lacks counts as the successor of the oldest refusal that has none yet, so that parallel
 * workers which each wait are not mistaken for one that does not. The baseline's own requests count only as retries.
 */
export function createStormDetector(): (refused: Exchange) => boolean {
  /** Maps each refusal without a successor to the number of hasty requests in a row that led to it. */
  const streaks = new Map<Exchange, number>()
  return (refused) => {
    const [oldest] = streaks.keys()
    const isExtra = refused.position === null && oldest !== undefined && oldest.answeredAt <= refused.at
    const before = refused.previous ?? (isExtra ? oldest : null)
    const isHasty = before !== null && refused.at - before.answeredAt < WAIT_MS_MIN
    const streak = isHasty ? (streaks.get(before) ?? 0) + 1 : 0
    if (before !== null) streaks.delete(before)
    streaks.set(refused, streak)
    return streak >= HASTY_REQUESTS_MAX
  }
}
