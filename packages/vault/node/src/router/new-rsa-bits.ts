/**
 * Lets a runtime find out that a plugin will generate an RSA key, so that it can search for the primes outside `step`.
 */

import type { Micros, VaultRequest } from '@fourtwelve/protocol'
import { viewMount } from '../backend/storage-view.ts'
import type { NodeState } from '../state/node-state.ts'
import { route } from './router.ts'

/** Returns the size of the key that a plugin would generate for the request now, or 0. */
export function findNewRsaBits(node: NodeState, { method, path, body }: VaultRequest, now: Micros): number {
  const found = route(node, path)
  if (found?.spec?.newRsaBits === undefined) return 0
  const fields = body.kind === 'json' ? body.value : {}
  const isWrite = method === 'POST' || method === 'PUT'
  const storage = viewMount(node.store, found.mount)
  return found.spec.newRsaBits({ storage, now, params: found.params, body: isWrite ? fields : null })
}
