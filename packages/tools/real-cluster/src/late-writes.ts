/**
 * Handles writes with an unknown outcome. A stalled server or a load balancer can apply such a write after a later
 * deletion, so the deletion alone does not prove that the object is gone.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { describeReply, NOT_SENT, type Failure, type Reply } from './endpoint.ts'

/** The milliseconds for which a late write is awaited, from the moment at which the server answers again. */
const LATE_WRITE_MS_MAX = 5_000
const POLL_MS = 500
/**
 * Matches the errors with which Vault refuses a write. Any other 503 proves nothing, because a gateway also returns one
 * if the connection breaks after it has passed on the request.
 */
const NOT_EXECUTED =
  /^503 .*(?:Vault is sealed|no active Vault instance found|overloaded, try again later)|local node not active/

export const LATE_WRITE_ERROR = 'a write got no clear response, and the server may still apply it'

/** Whether an error status can come from a gateway that has passed the request on, such as a 502 or a 408. */
export const isUnclearStatus = (status: number): boolean => status >= 500 || status === 408

/** Whether a write that ended with this response or failure may still be applied. */
export const mayApplyLater = (reply: Reply | Failure): boolean =>
  'error' in reply
    ? reply.error !== NOT_SENT && reply.hasConnected !== false
    : isUnclearStatus(reply.status) && !NOT_EXECUTED.test(describeReply(reply))

/**
 * A check gives `over` if all writes have appeared or waiting cannot help, `pending` if a write is still missing, and
 * `silent` if the server did not answer.
 */
export type LateWriteCheck = 'over' | 'pending' | 'silent'

/**
 * Calls `check` repeatedly, which reads whether the late writes were applied. It gives up LATE_WRITE_MS_MAX after the
 * server first answered, or at `silentUntil` (from `performance.now`) if the server has not answered by then.
 */
export async function awaitLateWrites(check: () => Promise<LateWriteCheck>, silentUntil: number): Promise<void> {
  for (let end: number | null = null; ; await sleep(POLL_MS)) {
    const found = await check()
    if (found === 'pending') end ??= performance.now() + LATE_WRITE_MS_MAX
    if (found === 'over' || performance.now() >= (end ?? silentUntil)) return
  }
}
