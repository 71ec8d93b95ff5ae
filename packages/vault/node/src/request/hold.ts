/**
 * Queues the requests of clients while their node changes its role (docs/vault/failover.md#failover-timeline).
 * Invariant: the requests are handled in the order of their arrival, each in its own turn.
 */

import type { VaultRequest } from '@fourtwelve/protocol'
import type { RequestId } from '../messages/resolved-request.ts'
import { errorReply } from '../response/reply.ts'
import { respond, WAITING_MAX } from '../response/respond.ts'
import type { NodeState } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'
import { FROM_CLIENT, resolveRequest } from './resolve.ts'
import { receiveRequest, resumeRequest } from './serve.ts'

export function receiveOrHold(turn: Turn, id: RequestId, request: VaultRequest): void {
  const { transition, held } = turn.node.failover
  if (transition === null && held.length === 0) return receiveRequest(turn, id, request)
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
  if (next.resumed === undefined) receiveRequest(turn, next.id, next.request)
  else resumeRequest(turn, next.id, next.request, next.resumed.headers)
}
