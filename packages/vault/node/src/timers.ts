/**
 * Computes when a node has to wake. Its timers are of three kinds: Raft's, the routine that repeats while nothing
 * happens, and all other work. A simulation may skip the first two kinds (`idle.ts`), so a new timer belongs in
 * `nextWork`.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import { nextTick } from '@fourtwelve/raft'
import { nextSubscriptionCheck } from './events/subscriptions.ts'
import { nextEcho } from './peers/echo.ts'
import { nextFailoverStep } from './peers/failover.ts'
import { nextReadDeadline } from './peers/read-index.ts'
import { nextRequestToPrimary } from './replication/follow-primary.ts'
import type { NodeState } from './state/node-state.ts'
import { nextDeadline } from './state/pending.ts'
import { canRevokeExpired } from './tokens/revoke-tree.ts'

/** Returns the time on the node's clock at which any of its timers is due, or null for never. */
export const nextWake = (node: NodeState): Micros | null =>
  earlier(earlier(onClock(node, nextTick(node.raft)), nextRoutine(node)), nextWork(node))

/** Returns the time on the node's clock at which a canary, an echo or a poll of the primary is due. */
export const nextRoutine = (node: NodeState): Micros | null =>
  onClock(node, earlier(nextEcho(node), nextRequestToPrimary(node)))

/** Returns the time on the node's clock at which an expiry, a timeout or any other work is due. */
export function nextWork(node: NodeState): Micros | null {
  const { waiting, expiries } = node
  const monotonic = earlier(
    earlier(waiting.states.nextDeadline(), nextReadDeadline(node)),
    earlier(nextFailoverStep(node), nextSubscriptionCheck(node)),
  )
  return earlier(
    earlier(nextDeadline(waiting), canRevokeExpired(node) ? expiries.next() : null),
    onClock(node, monotonic),
  )
}

const onClock = ({ clockSkew }: NodeState, monotonic: Micros | null): Micros | null =>
  monotonic === null ? null : micros(monotonic + clockSkew)

const earlier = (a: Micros | null, b: Micros | null): Micros | null => (a === null ? b : b === null || a < b ? a : b)
