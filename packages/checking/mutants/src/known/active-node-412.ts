/**
 * The active node returns 412 for a token whose index is among its newest log entries, as if they were not committed
 * yet.
 */

import type { CryptoPort } from '@fourtwelve/protocol'
import type { NodeState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

interface Decision {
  readonly kind: string
  readonly status?: number
}
type Check = (node: NodeState, crypto: CryptoPort, token: string) => Decision | null
type Names = {
  readonly MISSING_STATE: Decision
  readonly decodeToken: (kept: unknown, crypto: CryptoPort, token: string) => { readonly decoded: unknown }
}

/** The mutant treats this many of the newest log entries as missing. */
const RECENT = 4

export const ACTIVE_NODE_412: Mutant = defineMutant<Check, Names>({
  name: 'active-node-412',
  bug: 'The active node returns 412 for a token that is not committed yet.',
  caughtBy: '412-justified',
  package: 'vault-node',
  file: 'auth/index-checks',
  replaces: 'checkTokenIndex',
  needs: ['MISSING_STATE', 'decodeToken'],
  by:
    (original, { MISSING_STATE, decodeToken }) =>
    (node, crypto, token) => {
      const decision = original(node, crypto, token)
      if (decision !== null || node.role !== 'active') return decision
      const { decoded } = decodeToken(node.tokenCache, crypto, token)
      const index = (decoded as { readonly localIndex?: number | bigint } | null)?.localIndex ?? 0
      return index > node.raft.log.lastIndex - RECENT ? MISSING_STATE : decision
    },
})
