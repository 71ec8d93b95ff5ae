/**
 * Finds the URL from which a plugin's public keys must be fetched for a request, such as the JWKS URL for a JWT login.
 */

import type { CryptoPort, KeySource, Micros, VaultRequest } from '@fourtwelve/protocol'
import { viewMount } from '../backend/storage-view.ts'
import { keysPublishedAt } from '../identity/tokens/own-keys.ts'
import type { NodeState } from '../state/node-state.ts'
import { route } from './router.ts'

/** Returns where the keys must be fetched and whether a login needs them, or null if nothing has to be fetched. */
export function findNeededKeys(
  node: NodeState,
  { method, path, body }: Pick<VaultRequest, 'method' | 'path' | 'body'>,
  now: Micros,
  crypto: CryptoPort,
): { readonly source: KeySource; readonly isLogin: boolean } | null {
  if ((method !== 'POST' && method !== 'PUT') || body.kind !== 'json') return null
  const found = route(node, path)
  if (found?.spec?.keySource === undefined) return null
  const storage = viewMount(node.store, found.mount)
  const source = found.spec.keySource({ storage, now, params: found.params, body: body.value }, crypto)
  if (source === null || keysPublishedAt(node, source.url, now) !== null) return null
  return { source, isLogin: found.spec.unauthenticated === true }
}
