/**
 * Manages the event subscriptions of a node's own clients: when they begin, which events they get, and when they end
 * (docs/vault/events.md#policies).
 *
 * Invariants:
 * - Once a subscription has been confirmed to the client, every later event reaches the subscriber's node, unless a
 *   node or a link fails.
 * - Before each event, the subscriber's token and its policies are checked against this node's own state.
 */

import { micros, seconds, type Micros, type NodeId } from '@fourtwelve/protocol'
import { matchesGlob } from '@fourtwelve/vault-sdk/formats'
import { checkEntity } from '../auth/authenticate.ts'
import type { EventMessage, EventNotification } from '../messages/event-notification.ts'
import { NO_REQUEST, type RequestId } from '../messages/resolved-request.ts'
import { aclOf } from '../policy/acl-cache.ts'
import { allowsEvent, decide, type Acl } from '../policy/acl.ts'
import { respondWith } from '../response/respond.ts'
import type { Subscription } from '../state/event-state.ts'
import { conditionError } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'
import { findToken } from '../tokens/find-token.ts'

/**
 * The interval at which the tokens of all subscriptions are checked. A subscription that gets no events therefore ends
 * at most this long after its token does.
 */
const TOKEN_CHECK_INTERVAL: Micros = seconds(1)

/**
 * Adds a subscription, and responds to its request once the active node knows about it, or at once if this node is
 * active or cannot reach an active node. All connected peers are notified, so that whichever becomes active next
 * already knows about the subscription at its first write.
 */
export function subscribe(turn: Turn, subscription: Subscription): void {
  const { events, raft, active } = turn.node
  const { id } = subscription.request
  events.subscriptions.set(id, subscription)
  for (const peer of raft.peers.keys()) sendToPeer(turn, peer, { kind: 'want-events', id })
  if (active !== null && isConnected(turn.node, active)) events.unconfirmed.set(id, active)
  else confirmSubscription(turn, id)
}

/** Completes a pending subscription by responding to its request with `101 Switching Protocols`. */
export function confirmSubscription(turn: Turn, id: RequestId): void {
  const { subscriptions, unconfirmed } = turn.node.events
  const subscription = subscriptions.get(id)
  unconfirmed.delete(id)
  if (subscription !== undefined) respondWith(turn, subscription.request, { kind: 'plain', status: 101, body: null })
}

/**
 * Reminds a peer that this node has subscribers, by sending `want-events` again. The peer may have restarted, or the
 * earlier message may have been lost on a broken link, even after this end had reconnected.
 */
export function repeatWantEvents(turn: Turn, peer: NodeId): void {
  const { subscriptions, unconfirmed } = turn.node.events
  if (subscriptions.size === 0) return
  sendToPeer(turn, peer, { kind: 'want-events', id: NO_REQUEST })
  for (const [id, awaited] of unconfirmed) if (awaited === peer) sendToPeer(turn, peer, { kind: 'want-events', id })
}

export function sendToPeer({ node, effects }: Turn, to: NodeId, message: EventMessage): void {
  if (isConnected(node, to)) effects.push({ kind: 'send', to, message })
}

const isConnected = ({ raft }: NodeState, peer: NodeId): boolean => raft.peers.get(peer)?.isConnected === true

export function notifySubscribers(turn: Turn, { type, namespace, policyPath, body }: EventNotification): void {
  const to: RequestId[] = []
  for (const [id, subscription] of turn.node.events.subscriptions) {
    if (!matchesGlob([subscription.typePattern], type)) continue
    if (!matchesGlob(subscription.namespacePatterns, namespace.slice(0, -1))) continue
    const acl = checkSubscription(turn, subscription)
    if (acl !== null && allowsEvent(acl, policyPath, type)) to.push(id)
  }
  if (to.length > 0) turn.effects.push({ kind: 'notify', to, notice: { kind: 'event', body } })
}

/** Returns when the subscriptions are checked next, in monotonic time, or null if there are none. */
export const nextSubscriptionCheck = ({ events }: NodeState): Micros | null =>
  events.subscriptions.size === 0 ? null : events.checkAt

export function checkSubscriptionsIfDue(turn: Turn): void {
  const { node, monotonicNow } = turn
  const { events } = node
  if (events.subscriptions.size === 0 || monotonicNow < events.checkAt) return
  events.checkAt = micros(monotonicNow + TOKEN_CHECK_INTERVAL)
  // Stop waiting for a node that is unreachable or no longer active, because it may never confirm the subscription.
  for (const [id, awaited] of events.unconfirmed)
    if (awaited !== node.active || !isConnected(node, awaited)) confirmSubscription(turn, id)
  for (const subscription of events.subscriptions.values()) checkSubscription(turn, subscription)
  for (const peer of node.raft.peers.keys()) repeatWantEvents(turn, peer)
}

/** Returns the ACL of the subscription's token. If the subscription may not continue, ends it and returns null. */
function checkSubscription(turn: Turn, subscription: Subscription): Acl | null {
  const found = findAcl(turn, subscription)
  if (typeof found !== 'string') return found
  const { id } = subscription.request
  const { subscriptions, unconfirmed } = turn.node.events
  if (unconfirmed.has(id)) confirmSubscription(turn, id)
  subscriptions.delete(id)
  turn.effects.push({ kind: 'notify', to: [id], notice: { kind: 'end', reason: found } })
  return null
}

/** Returns the ACL of the subscription's token, or the reason why the subscription has to end. */
function findAcl({ node, crypto, now }: Turn, { request: { http, given } }: Subscription): Acl | string {
  const unavailable = conditionError(node, null)
  if (unavailable !== null) return unavailable.error
  const found = findToken(node, crypto, now, http.token ?? '')
  if (found.kind !== 'found') return 'the token has expired or was revoked'
  const acl = aclOf(node, found.token.entry)
  const isAllowed = checkEntity(node, found.token) === null && decide(acl, 'read', http.path, given).allowed
  return isAllowed ? acl : 'permission denied'
}
