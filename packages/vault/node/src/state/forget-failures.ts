/** Resets a node's count of a user's failed logins, after a successful login or an unlock (docs/openbao.md#lockout). */

import { dialectOf } from '@fourtwelve/protocol'
import type { NodeState } from './node-state.ts'

/**
 * Resets this node's count of failed logins for the user whose `lockedUserKey` is `key`. A standby does so only if the
 * dialect has `standbyResetsFailures`.
 */
export function forgetFailures(node: NodeState, key: string): void {
  if (node.role === 'active' || dialectOf(node.config).standbyResetsFailures) node.loginFailures.delete(key)
}
