/**
 * Decides on a 412, by checking whether this node has applied the index in X-Vault-Index and the index in a token
 * (docs/vault/requests.md#index-check).
 * Invariant: nothing here waits for an index. A token is checked in the same order as in Vault.
 */

import {
  decodeIndexState,
  dialectOf,
  hasValidIndexMac,
  hex,
  isConsistentToken,
  isIndexStateError,
  readOpenBaoHeader,
  type CryptoPort,
  type IndexState,
} from '@fourtwelve/protocol'
import { invalidToken, reject, type Decision } from '../messages/outcome.ts'
import { decodeToken, epochOf, tokenCrypto } from '../records/consistent-token.ts'
import { isSecondary, primaryIndex, primaryPosition } from '../records/replication-role.ts'
import type { NodeState } from '../state/node-state.ts'

export const MISSING_STATE: Decision = reject(412, 'required index state not present')
/** OpenBao's answer to a token whose index the standby lacks. */
const DENIED_NEW_TOKEN: Decision = reject(403, 'permission denied')

/** Whether a request was rejected because the node has not applied an index. Such a request is not audited. */
export const isIndexRejection = (decision: Decision): boolean =>
  decision === MISSING_STATE || decision === DENIED_NEW_TOKEN

/** What a value of X-Vault-Index requires of this node. */
export type RequiredState = Pick<IndexState, 'localIndex' | 'replicatedIndex'>

/** What each value of X-Vault-Index requires; null for one that is malformed, forged, or names a foreign cluster. */
export const readIndexHeaders = (
  node: NodeState,
  crypto: CryptoPort,
  values: readonly string[],
): readonly (RequiredState | null)[] =>
  values.length === 0 || node.config.switches.edition === 'community'
    ? NO_STATES
    : values.map((value) => {
        if (node.config.dialect === 'openbao') return requiredByOpenBao(node, value)
        const state = decodeIndexState(value)
        return isIndexStateError(state) || !hasValidIndexMac(crypto, state) ? null : requiredHere(node, state)
      })

function requiredByOpenBao({ cluster }: NodeState, value: string): RequiredState | null {
  const localIndex = readOpenBaoHeader(value, cluster)
  return typeof localIndex === 'number' ? { localIndex, replicatedIndex: 0 } : null
}

const NO_STATES: readonly (RequiredState | null)[] = []

/**
 * Translates an index header into this node's indexes. On a secondary, a local index of the primary becomes a
 * replicated index. Returns null for a foreign cluster (docs/vault/replication.md#performance-replication).
 */
function requiredHere(node: NodeState, state: IndexState): RequiredState | null {
  if (state.clusterId === node.cluster) return state
  if (node.config.switches.primary_index === 'foreign' || !isSecondary(node)) return null
  return state.clusterId === primaryPosition(node)?.cluster
    ? { localIndex: 0, replicatedIndex: state.localIndex }
    : null
}

/**
 * Whether the node lacks the state that X-Vault-Index requires. Returns false in OpenBao's dialect, where
 * `checkConsistencyHeaders` has checked the header already.
 */
export function isStateMissing(node: NodeState, states: readonly (RequiredState | null)[]): boolean {
  if (states.length === 0 || dialectOf(node.config).indexCheck === 'first') return false
  const { invalid_index, multiple_indexes } = node.config.switches
  const counted = invalid_index === 'ignore' ? states.filter((state) => state !== null) : states
  if (counted.length === 0) return false
  // A primary keeps replicated and local writes in one log, so its local index also covers a replicated index.
  const replicated = isSecondary(node) ? primaryIndex(node) : Math.max(node.localIndex, primaryIndex(node))
  const isMet = (state: RequiredState | null): boolean =>
    state !== null && state.localIndex <= node.localIndex && state.replicatedIndex <= replicated
  return !(multiple_indexes === 'all' ? counted.every(isMet) : counted.some(isMet))
}

/** Returns the index that a token requires on this node, applied or not, or 0 if the token requires none. */
export function requiredByToken(node: NodeState, crypto: CryptoPort, token: string | null): number {
  const { switches } = node.config
  if (token === null || !isConsistentToken(token) || switches.edition === 'community') return 0
  if (switches.storage !== 'raft' && switches.consul_index_check === 'off') return 0
  const { decoded, isSigned } = decodeToken(node.tokenCache, tokenCrypto(node, crypto), token)
  if (decoded === null || typeof decoded === 'string' || !isSigned) return 0
  return decoded.indexEpoch < epochOf(node) && switches.old_epoch === 'ignored' ? 0 : Number(decoded.localIndex)
}

/**
 * Checks the signature and the index of a token. Returns null if the token may be looked up. If the node has not
 * applied the index, Vault returns 412, unless `allow_forwarding_via_token` lets a standby forward the request.
 */
export function checkTokenIndex(node: NodeState, crypto: CryptoPort, token: string): Decision | null {
  if (!isConsistentToken(token)) return null
  const { decoded, isSigned } = decodeToken(node.tokenCache, tokenCrypto(node, crypto), token)
  // Vault accepts a text that is not base64 as an unknown id, which is not found later.
  if (decoded === null || decoded === 'not-base64') return null
  if (!isSigned && node.config.switches.invalid_token === 'accepted') return null
  if (decoded === 'not-a-token') return badToken(node, 'failed to unmarshal token')
  if (!isSigned) {
    const mac = `hmac:"${hex(decoded.mac)}" token:"${decoded.inner}"`
    return badToken(node, `token mac for token_version:${decoded.version} ${mac} is incorrect: err %!w(<nil>)`)
  }
  const { switches, replication } = node.config
  const isStandby = node.role === 'performance-standby'
  if (switches.edition === 'community') return null
  if (isStandby && switches.storage !== 'raft' && switches.consul_index_check === 'off') return null
  const epoch = epochOf(node)
  if (decoded.indexEpoch < epoch && switches.old_epoch === 'ignored') {
    const isLost = switches.second_promotion === 'loses-tokens' && decoded.indexEpoch < epoch - 1
    return isLost ? badToken(node, 'token of a lost generation') : null
  }
  if (decoded.localIndex <= node.localIndex) return null
  if (dialectOf(node.config).newToken === 'denied') return isStandby ? DENIED_NEW_TOKEN : null
  return isStandby && replication.allow_forwarding_via_token === 'new_token' ? FORWARD_NEW_TOKEN : MISSING_STATE
}

const FORWARD_NEW_TOKEN: Decision = { kind: 'forward', cause: 'new-token' }

/**
 * Rejects an invalid token. Some versions of Vault return a 500 with `dump`, which can contain the token, instead of a
 * 403.
 */
const badToken = (node: NodeState, dump: string): Decision =>
  node.config.switches.invalid_token === '500' ? reject(500, dump) : reject(403, invalidToken(node.config))
