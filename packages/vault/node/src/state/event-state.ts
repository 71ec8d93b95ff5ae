/** What a node knows about event notifications. None of it is stored, so subscriptions end with their node. */

import { micros, type Micros, type NodeId, type WalIndex } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { EventNotification } from '../messages/event-notification.ts'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'

export interface Subscription {
  readonly request: ResolvedRequest
  /** The event types that the client wants. A `*` stands for any text. */
  readonly typePattern: string
  /** Patterns of namespace paths, without a `/` at the end. */
  readonly namespacePatterns: readonly string[]
}

export interface EventState {
  /** The subscriptions of this node's clients, by the id of the request that began them. */
  readonly subscriptions: Map<RequestId, Subscription>
  /** The subscriptions whose response waits for a node, which is the active node, to confirm `want-events`. */
  readonly unconfirmed: Map<RequestId, NodeId>
  /** The other nodes that have subscribers. */
  readonly wantedBy: Set<NodeId>
  /** Events that wait for the commit of their writes. The limit on uncommitted entries also limits this queue. */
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
