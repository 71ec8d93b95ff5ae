/** Finds the storage keys that decide what a token may do, so that `exec` can report a standby's stale copy of them. */

import type { CryptoPort, Micros } from '@fourtwelve/protocol'
import { aclOf } from './policy/acl-cache.ts'
import { noteKey } from './state/accessed-keys.ts'
import type { NodeState } from './state/node-state.ts'
import { policyPrefix, TOKEN_PREFIX } from './storage/keys.ts'
import { findToken } from './tokens/find-token.ts'

/**
 * Returns the digests of the keys of a token and of its policies, as this node has them. A batch token is not stored,
 * so its parent's key counts instead. Call this between steps.
 */
export function digestTokenKeys(node: NodeState, token: string, now: Micros, crypto: CryptoPort): readonly number[] {
  const digests: number[] = []
  node.store.onRead = (key) => {
    if (key.startsWith(TOKEN_PREFIX) || key.includes(policyPrefix(''))) noteKey(digests, node, key)
  }
  try {
    const found = findToken(node, crypto, now, token)
    if (found.kind === 'found') aclOf(node, found.token.entry)
  } finally {
    node.store.onRead = null
  }
  return digests
}
