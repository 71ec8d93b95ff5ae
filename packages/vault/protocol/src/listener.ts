/** OpenBao's `listener` stanza, which both configurations and histories have. */

import type { Micros } from './micros.ts'

export const FALLBACK_BEHAVIORS = ['fail', 'forward-active-node'] as const
export type FallbackBehavior = (typeof FALLBACK_BEHAVIORS)[number]

/** The options of OpenBao's `listener` stanza that bear on standbys (docs/openbao.md#options). */
export interface ListenerStanza {
  /** How long a request with `await-state` waits for its index. */
  readonly consistency_max_index_wait: Micros
  /** What a standby does when the wait for an index times out, unless the request names its own fallback. */
  readonly consistency_fallback_behavior: FallbackBehavior
  /** A standby forwards every request that has neither X-Vault-Index nor X-Vault-Inconsistent. */
  readonly consistency_missing_header_forward: boolean
}
