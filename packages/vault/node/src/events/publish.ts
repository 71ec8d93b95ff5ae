/**
 * Delivers the event for a write to every node that has subscribers (docs/vault/events.md#delivery).
 *
 * Invariants:
 * - The active node sends an event only after its write is committed. Replication lag does not delay the event.
 * - If the active node knows of no subscribers, a write creates no event, uses no random bytes and sends no message.
 */

import type { NodeId, WalIndex } from '@fourtwelve/protocol'
import type { PluginEvent } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { EventMessage } from '../messages/event-notification.ts'
import { lastWritten, type Turn } from '../state/turn.ts'
import { createEvent } from './create-event.ts'
import { confirmSubscription, notifySubscribers, sendToPeer } from './subscriptions.ts'

/**
 * Creates the event for a write, and queues it until the write's log entries are committed. Does nothing if this node
 * has no subscribers and no peer has asked for events.
 */
export function queueEvent(context: RequestContext, reported: PluginEvent): void {
  const { subscriptions, wantedBy, uncommitted } = context.turn.node.events
  if (subscriptions.size === 0 && wantedBy.size === 0) return
  const index = lastWritten(context.turn)
  uncommitted.push({ index, event: createEvent(context, reported, index) })
}

/**
 * Sends the queued events of all writes up to the index `committed`, both to this node's subscribers and to the peers
 * that have subscribers.
 */
export function publishEvents(turn: Turn, committed: WalIndex): void {
  const { uncommitted, wantedBy } = turn.node.events
  for (let next = uncommitted.peek(); next !== undefined && next.index <= committed; next = uncommitted.peek()) {
    uncommitted.take()
    const { event } = next
    notifySubscribers(turn, event)
    for (const peer of wantedBy) sendToPeer(turn, peer, { kind: 'event', event })
  }
}

export function receiveEventMessage(turn: Turn, from: NodeId, message: EventMessage): void {
  const { subscriptions, wantedBy, unconfirmed } = turn.node.events
  switch (message.kind) {
    case 'want-events':
      wantedBy.add(from)
      return sendToPeer(turn, from, { kind: 'events-wanted', id: message.id })
    case 'events-wanted':
      if (unconfirmed.get(message.id) === from) confirmSubscription(turn, message.id)
      return
    case 'stop-events':
      wantedBy.delete(from)
      return
    case 'event':
      if (subscriptions.size === 0) sendToPeer(turn, from, { kind: 'stop-events' })
      else notifySubscribers(turn, message.event)
  }
}
