/**
 * Lets a runtime find out which URL's keys a plugin will need for a request, so that it can fetch them beforehand and
 * the node's `step` function does no I/O.
 */

import type { CryptoPort, KeySource, Micros, VaultRequest } from '@fourtwelve/protocol'
import { isPermitted } from './is-permitted.ts'
import type { NodeState } from './state/node-state.ts'
import { findNeededKeys } from './router/needed-keys.ts'

/**
 * Returns where to fetch keys before the node handles the request, or null if nothing has to be fetched. A URL from the
 * request itself is returned only if the request is authorized, so an anonymous client cannot make the node contact a
 * URL of its choice.
 */
export function findKeySource(
  node: NodeState,
  request: VaultRequest,
  now: Micros,
  crypto: CryptoPort,
  isAuthorized: boolean,
): KeySource | null {
  const { inlineAuth } = request
  const needed = findNeededKeys(
    node,
    inlineAuth === undefined || 'error' in inlineAuth ? request : inlineAuth,
    now,
    crypto,
  )
  if (needed === null) return null
  const { source, isLogin } = needed
  return isLogin || (inlineAuth === undefined && (isAuthorized || isPermitted(node, request, now, crypto)))
    ? source
    : null
}
