/**
 * Lets a runtime find out which URL's keys a plugin will need for a request, so that it can fetch them beforehand and
 * the node's `step` function does no I/O.
 */

import type { CryptoPort, KeySource, Micros, VaultRequest } from '@fourtwelve/protocol'
import { viewMount } from './backend/storage-view.ts'
import { keysPublishedAt } from './identity/tokens/own-keys.ts'
import { isPermitted } from './is-permitted.ts'
import type { NodeState } from './state/node-state.ts'
import { route } from './router/router.ts'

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
  const { method, path, body } = inlineAuth === undefined || 'error' in inlineAuth ? request : inlineAuth
  if ((method !== 'POST' && method !== 'PUT') || body.kind !== 'json') return null
  const found = route(node, path)
  if (found?.spec?.keySource === undefined) return null
  const storage = viewMount(node.store, found.mount)
  const source = found.spec.keySource({ storage, now, params: found.params, body: body.value }, crypto)
  if (source === null || keysPublishedAt(node, source.url, now) !== null) return null
  if (found.spec.unauthenticated === true) return source
  return inlineAuth === undefined && (isAuthorized || isPermitted(node, request, now, crypto)) ? source : null
}
