/**
 * Queues the requests of clients while their node changes its role (docs/vault/failover.md#failover-timeline), and
 * continues those whose wait for an index has ended.
 * Invariant: the queued requests are handled in the order of their arrival, each in its own turn.
 */

import type { VaultRequest } from '@fourtwelve/protocol'
import type { RequestId } from '../messages/resolved-request.ts'
import { awaitReadIndex, readsSharedStorage } from '../peers/read-index.ts'
import { errorReply } from '../response/reply.ts'
import { respond, WAITING_MAX } from '../response/respond.ts'
import { findNeededKeys } from '../router/needed-keys.ts'
import { route } from '../router/router.ts'
import type { NodeState } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'
import { FROM_CLIENT, resolveRequest } from './resolve.ts'
import { receiveRequest, resumeRequest } from './serve.ts'

export function receiveOrHold(turn: Turn, id: RequestId, request: VaultRequest): void {
  const { transition, held } = turn.node.failover
  if (transition === null && held.length === 0) return receiveWhenCurrent(turn, id, request)
  if (transition === null) {
    // Each new request releases a queued one, so that new requests cannot keep the queue from draining.
    held.push({ id, request })
    return releaseHeld(turn)
  }
  if (held.length < WAITING_MAX) return held.push({ id, request })
  const reply = errorReply(503, 'too many requests wait for the end of a failover')
  respond(turn, resolveRequest(turn, id, request, FROM_CLIENT), reply, 'nothing')
}

export const canReleaseHeld = ({ failover: { transition, held } }: NodeState): boolean =>
  transition === null && held.length > 0

/** Handles the request that has waited longest. */
export function releaseHeld(turn: Turn): void {
  const next = turn.node.failover.held.take()
  if (next === undefined) return
  const { id, request, resumed, mayLackWrites } = next
  if (resumed !== undefined) resumeRequest(turn, id, request, resumed.headers)
  else if (mayLackWrites === undefined) receiveWhenCurrent(turn, id, request)
  else receiveRequest(turn, id, request, mayLackWrites || lacksKeys(turn, request))
}

/**
 * Returns whether a JWT login needs public keys that were not fetched. A runtime fetches them when the request arrives,
 * so they are missing if the node applied their URL while the request waited. The node then forwards the login.
 */
function lacksKeys({ node, now, crypto }: Turn, request: VaultRequest): boolean {
  const needed = findNeededKeys(node, request, now, crypto)
  return needed?.isLogin === true && crypto.findFetchedKeys?.(needed.source) === undefined
}

/** On Consul storage, a standby first catches up, unless the request is about the node itself, as `sys/health` is. */
function receiveWhenCurrent(turn: Turn, id: RequestId, request: VaultRequest): void {
  const waits = readsSharedStorage(turn.node) && route(turn.node, request.path)?.spec?.nodeLocal !== true
  if (waits) awaitReadIndex(turn, id, request)
  else receiveRequest(turn, id, request)
}
