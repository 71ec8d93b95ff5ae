/**
 * Defines an event notification, and the messages that carry it from the active node to a standby
 * (docs/vault/events.md).
 */

import type { JsonObject } from '@fourtwelve/protocol'
import type { RequestId } from './resolved-request.ts'

export interface EventNotification {
  /** An event type such as `kv-v2/data-write`. */
  readonly type: string
  /** The path of the namespace in which the write happened, such as `team/`. It is empty for the root namespace. */
  readonly namespace: string
  /** The path, including its namespace, on which a token needs the `subscribe` capability to receive this event. */
  readonly policyPath: string
  /** The CloudEvents document that a subscriber receives. */
  readonly body: JsonObject
}

export type EventMessage =
  /**
   * Announces that the sender has subscribers. The receiver must send it events whenever the receiver is the active
   * node.
   */
  | { readonly kind: 'want-events'; readonly id: RequestId }
  /** Confirms a `want-events` message. From now on, the confirming node sends an event for each of its writes. */
  | { readonly kind: 'events-wanted'; readonly id: RequestId }
  /** Asks the receiver to stop sending events. A node sends this when it gets an event but has no subscribers left. */
  | { readonly kind: 'stop-events' }
  | { readonly kind: 'event'; readonly event: EventNotification }

/**
 * What a node asks its runtime to deliver to a subscriber: an event, or the end of the subscription. Nothing follows an
 * `end`.
 */
export type SubscriberNotice =
  | { readonly kind: 'event'; readonly body: JsonObject }
  | { readonly kind: 'end'; readonly reason: string }
