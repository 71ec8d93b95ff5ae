/**
 * What an OpenBao standby does with a request whose index it lacks (docs/openbao.md#await-state).
 * Invariant: a wait ends once: when the index is applied, when its time is over, or when the node's role changes.
 */

import { dialectOf, micros } from '@fourtwelve/protocol'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import { forward } from '../peers/calls.ts'
import { errorReply } from '../response/reply.ts'
import { respond } from '../response/respond.ts'
import { AWAITING_MAX } from '../state/awaiting.ts'
import { effectiveRole } from '../state/node-condition.ts'
import type { Turn } from '../state/turn.ts'
import type { MissingIndex } from './consistency-headers.ts'

export function awaitIndex(turn: Turn, request: ResolvedRequest, { index }: MissingIndex): void {
  const { waiting, config } = turn.node
  if (waiting.states.length >= AWAITING_MAX)
    return respond(turn, request, errorReply(503, 'too many requests wait for an index'), 'nothing')
  const deadline = micros(turn.monotonicNow + config.listener.consistency_max_index_wait)
  waiting.states.add({ id: request.id, request: request.http, index, deadline, headers: request.headers })
}

/** Rejects or forwards a request whose index is missing, either at once or after its wait. */
export function fallBack(turn: Turn, request: ResolvedRequest, { fallback }: MissingIndex): void {
  if (fallback === 'fail') respond(turn, request, dialectOf(turn.node.config).behind, 'nothing')
  else forward(turn, request, 'inconsistent-header')
}

/**
 * Queues the requests whose waits have ended. Each continues in its own turn, because the node may be active by then.
 */
export function endWaits({ node, monotonicNow }: Turn): void {
  const applied = effectiveRole(node) === 'performance-standby' ? node.localIndex : Infinity
  for (const { id, request, headers } of node.waiting.states.takeEnded(applied, monotonicNow))
    node.failover.held.push({ id, request, resumed: { headers } })
}
