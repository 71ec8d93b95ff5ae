/**
 * Retries the requests that remove a run's objects from a cluster, in rounds.
 *
 * Invariant: as long as the cluster answers, a round goes on to the next object, however many requests fail.
 */

import { describeReply, encodePath, isQuotaRefusal, measureQuotaWait } from '@fourtwelve/real-cluster'
import { setTimeout as sleep } from 'node:timers/promises'
import { isSuccess, mayPassLater, type Answer, type Operator, type Order } from './operator.ts'

/**
 * The milliseconds without any progress after which the removal gives up. This is long enough for an election after a
 * crash.
 */
export const REMOVAL_MS_MAX = 30_000
/**
 * The milliseconds without any progress after which the removal gives up if a quota blocks it. This is longer than
 * REMOVAL_MS_MAX, because such a block ends by itself.
 */
export const QUOTA_WAIT_MS_MAX = 150_000
const PAUSE_MS_MIN = 100
const PAUSE_MS_MAX = 2_000

/**
 * Matches the errors that mean that there is nothing to remove: the token has expired or was already revoked, the mount
 * was never enabled, or the server is too old to have lockouts.
 */
const IS_GONE = /invalid accessor|No auth engine at|^404 .*unsupported path/

/**
 * Sends one request of a removal. Returns the response if the request succeeded or the object is already gone, and null
 * if the request failed or was skipped.
 */
export type Ask = (order: Omit<Order, 'isRepeatable'>) => Promise<Answer | null>

/**
 * Calls `runRound` repeatedly until no failed request is worth retrying, or the time is up. `runRound` must try to
 * remove the objects that remain. Returns the first error that remains, or null.
 */
export async function removeInRounds(
  operator: Operator,
  runRound: (ask: Ask) => Promise<void>,
): Promise<string | null> {
  const errors = new Map<string, string>()
  const refused = new Set<string>()
  let progressAt = performance.now()
  let isSilent = false
  let round = { repeats: false, quotaWaitMs: 0 }

  const ask: Ask = async (order) => {
    const key = JSON.stringify(order)
    if (isSilent || refused.has(key)) return null
    const answer = await operator.sendOnce({ ...order, path: encodePath(order.path), isRepeatable: true })
    if (isSuccess(answer) || IS_GONE.test(describeReply(answer))) {
      errors.delete(key)
      if (order.method !== 'GET') progressAt = performance.now()
      return answer
    }
    errors.set(key, `${order.method} ${order.path}: ${describeReply(answer)}`)
    if (!('error' in answer) && isQuotaRefusal(answer)) {
      round = { repeats: true, quotaWaitMs: Math.max(round.quotaWaitMs, measureQuotaWait(answer)) }
      // Pause only briefly instead of waiting for the block to end, because the next object may fall under another
      // quota.
      await sleep(PAUSE_MS_MAX)
    } else if (mayPassLater(answer, true)) round.repeats = true
    else refused.add(key)
    if ('error' in answer && performance.now() > progressAt + REMOVAL_MS_MAX) isSilent = !(await operator.look())
    return null
  }

  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs)) {
    round = { repeats: false, quotaWaitMs: 0 }
    await runRound(ask)
    const waitMs = Math.max(pauseMs, round.quotaWaitMs - PAUSE_MS_MAX)
    const end = progressAt + (round.quotaWaitMs > 0 ? QUOTA_WAIT_MS_MAX : REMOVAL_MS_MAX)
    if (!round.repeats || isSilent || performance.now() + waitMs > end) return [...errors.values()][0] ?? null
    await sleep(waitMs)
  }
}
