/** An event notification, and the messages that bring it from the active node to a standby (docs/vault/events.md). */

import type { JsonObject } from '@fourtwelve/protocol'
import type { RequestId } from './resolved-request.ts'

export interface EventNotification {
  /** An event type such as `kv-v2/data-write`. */
  readonly type: string
  /** The path of the namespace in which the write happened: empty, or `team/`. */
  readonly namespace: string
  /** The path, with its namespace, on which a token needs `subscribe`. */
  readonly policyPath: string
  /** The CloudEvents document that a subscriber receives. */
  readonly body: JsonObject
}

export type EventMessage =
  /** The sender has subscribers, so the receiver sends it events whenever the receiver is the active node. */
  | { readonly kind: 'want-events'; readonly id: RequestId }
  /** The reply to `want-events`. Every later write on the sender causes an event. */
  | { readonly kind: 'events-wanted'; readonly id: RequestId }
  /** The reply to an event that has reached a node without subscribers. */
  | { readonly kind: 'stop-events' }
  | { readonly kind: 'event'; readonly event: EventNotification }

/** What a runtime passes on to a subscriber. Nothing follows the end of a subscription. */
export type SubscriberNotice =
  | { readonly kind: 'event'; readonly body: JsonObject }
  | { readonly kind: 'end'; readonly reason: string }
