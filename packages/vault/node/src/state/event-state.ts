/** A node's state for event notifications. It is kept only in memory, so all subscriptions end when the node stops. */

import { micros, type Micros, type NodeId, type WalIndex } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { EventNotification } from '../messages/event-notification.ts'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'

export interface Subscription {
  readonly request: ResolvedRequest
  /** The pattern of the event types that the client has subscribed to. A `*` matches any text. */
  readonly typePattern: string
  /** The patterns of the namespaces whose events the client has subscribed to, without a trailing slash. */
  readonly namespacePatterns: readonly string[]
}

export interface EventState {
  /** The subscriptions of this node's clients, by the id of the request that began them. */
  readonly subscriptions: Map<RequestId, Subscription>
  /**
   * The subscriptions that have not been confirmed to their clients yet. Each maps to the active node whose reply to
   * `want-events` it is waiting for.
   */
  readonly unconfirmed: Map<RequestId, NodeId>
  /**
   * The other nodes that have asked for events because they have subscribers. A node whose subscribers have left stays
   * in this set until it sends `stop-events`.
   */
  readonly wantedBy: Set<NodeId>
  /**
   * The events whose writes are not committed yet. This queue needs no limit of its own, because the number of
   * uncommitted log entries is limited.
   */
  readonly uncommitted: Queue<{ readonly index: WalIndex; readonly event: EventNotification }>
  /** When the tokens of all subscriptions are checked next, in monotonic time. */
  checkAt: Micros
}

export const createEventState = (): EventState => ({
  subscriptions: new Map(),
  unconfirmed: new Map(),
  wantedBy: new Set(),
  uncommitted: new Queue(),
  checkAt: micros(0),
})
