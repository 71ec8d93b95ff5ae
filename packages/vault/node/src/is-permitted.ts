/**
 * Lets a server check a request's permission before it buffers a large body. The request is checked again when it is
 * served.
 */

import type { CryptoPort, Micros, VaultRequest } from '@fourtwelve/protocol'
import type { NodeState } from './state/node-state.ts'
import { authorize } from './request/authorize.ts'
import { FROM_CLIENT, resolveRequest } from './request/resolve.ts'
import { NO_REQUEST } from './messages/resolved-request.ts'
import { beginTurn } from './step.ts'
import { findToken } from './tokens/find-token.ts'

/** Whether the node is active, and the token's policies allow the request. It counts no use and logs nothing. */
export function isPermitted(node: NodeState, request: VaultRequest, now: Micros, crypto: CryptoPort): boolean {
  if (node.role !== 'active' || request.token === null) return false
  const found = findToken(node, crypto, now, request.token)
  if (found.kind !== 'found') return false
  const turn = beginTurn(node, now, crypto)
  return authorize(turn, resolveRequest(turn, NO_REQUEST, request, FROM_CLIENT), found.token).kind === 'granted'
}
