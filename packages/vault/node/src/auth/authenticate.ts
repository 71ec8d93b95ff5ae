/**
 * Finds the token of a request and counts its use (docs/vault/requests.md#token-check).
 * Invariant: a use is counted before policies are checked, so a denied request costs one, too. Only the active node
 * counts, so a standby forwards every request with a limited-use token.
 */

import { dialectOf } from '@fourtwelve/protocol'
import { isAtUncommittedLimit } from '@fourtwelve/raft'
import { errorList } from '@fourtwelve/vault-sdk/formats'
import { invalidToken, reject, rejectAfterLookup, type Decision } from '../messages/outcome.ts'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import { entityOf } from '../records/entity.ts'
import { isUsableFrom, REVOCATION_PENDING, type PresentedToken } from '../records/token-entry.ts'
import { UNCOMMITTED_LIMIT_REACHED } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { admitWrite, OVERLOADED } from '../state/overload.ts'
import { write, type Turn } from '../state/turn.ts'
import { tokenKey } from '../storage/keys.ts'
import { findToken, LEASE_MISSING, type TokenLookup } from '../tokens/find-token.ts'
import { checkWrappingToken } from '../wrapping/wrapping-token.ts'
import { checkTokenIndex, MISSING_STATE } from './index-checks.ts'

/** If the request was the token's last use, the accepted token's `numUses` is `REVOCATION_PENDING`. */
export type Authentication = { readonly kind: 'accepted'; readonly token: PresentedToken } | Decision

export function authenticate(turn: Turn, request: ResolvedRequest): Authentication {
  const { node, crypto, now } = turn
  const { token } = request.http
  if (token === null || token === '')
    return checkWrappingToken(turn, request) ?? forwardUnknown(node, request) ?? reject(403, 'permission denied')
  const decision = skipsTokenIndex(node, request) ? null : checkTokenIndex(node, crypto, token)
  if (decision !== null) return decision
  const found = findToken(node, crypto, now, token)
  const ofUses = checkLimitedUse(node, found)
  if (ofUses !== null) return ofUses
  // A missing lease has its own error, which takes precedence over the check of a wrapping token.
  const ofWrapping = found.kind === 'lease-missing' ? null : checkWrappingToken(turn, request)
  if (ofWrapping !== null) return ofWrapping
  switch (found.kind) {
    case 'found':
      return isUsableFrom(found.token.entry, request.http.remoteAddress)
        ? countUse(turn, request, found.token)
        : (forwardUnknown(node, request) ?? WRONG_ADDRESS)
    case 'lease-missing':
      return forwardUnknown(node, request) ?? MISSING_LEASE
    case 'absent':
      return forwardUnknown(node, request) ?? rejectAfterLookup(403, invalidToken(node.config))
  }
}

/** Checks the token of an inline login. A limit on its uses is an error, because there is no stored count to lower. */
export function checkInlineToken(turn: Turn, request: ResolvedRequest, { entry }: PresentedToken): Decision | null {
  const ofWrapping = checkWrappingToken(turn, request)
  if (ofWrapping !== null) return ofWrapping
  if (!isUsableFrom(entry, request.http.remoteAddress)) return forwardUnknown(turn.node, request) ?? WRONG_ADDRESS
  const countsUse = entry.numUses > 0 && request.route?.spec?.kvPreflight !== true
  return countsUse ? rejectAfterLookup(500, errorList('internal error')) : null
}

/** An OpenBao standby forwards a caller that it does not know, but not in the preflight of `bao kv`. */
const forwardUnknown = (node: NodeState, { route }: ResolvedRequest): Decision | null =>
  node.role !== 'active' && dialectOf(node.config).unknownToken === 'forwarded' && route?.spec?.kvPreflight !== true
    ? { kind: 'forward', cause: 'unknown-token' }
    : null

/**
 * Whether to skip the check of the token's index. Vault treats the preflight request of `vault kv` as a path that needs
 * no token, so a new token gets a 403 there instead of a 412 (docs/vault/requests.md#kv-preflight).
 */
const skipsTokenIndex = ({ config }: NodeState, { route }: ResolvedRequest): boolean =>
  route?.spec?.kvPreflight === true &&
  config.switches.kv_preflight === '403' &&
  config.replication.allow_forwarding_via_token !== 'new_token'

/** Rejects a token that is used from outside its bound CIDRs. Such a request does not count as a use. */
const WRONG_ADDRESS: Decision = rejectAfterLookup(403, 'permission denied')

const MISSING_LEASE: Decision = rejectAfterLookup(500, `error performing token check: ${LEASE_MISSING}`)

/** A standby forwards a request with a limited-use token, because only the active node can count the use. */
const checkLimitedUse = ({ role }: NodeState, found: TokenLookup): Decision | null =>
  role !== 'active' && found.kind === 'found' && found.token.entry.numUses > 0 ? FORWARD_LIMITED_USE : null

const FORWARD_LIMITED_USE: Decision = { kind: 'forward', cause: 'limited-use' }

function countUse(turn: Turn, { id }: ResolvedRequest, token: PresentedToken): Authentication {
  const { entry } = token
  if (entry.numUses <= 0) return { kind: 'accepted', token }
  if (isAtUncommittedLimit(turn.raft)) return reject(UNCOMMITTED_LIMIT_REACHED.status, UNCOMMITTED_LIMIT_REACHED.error)
  if (!admitWrite(turn)) return rejectAfterLookup(OVERLOADED.status, OVERLOADED.error)
  const used = { ...entry, numUses: entry.numUses === 1 ? REVOCATION_PENDING : entry.numUses - 1 }
  write(turn, id, tokenKey(entry.saltedId), used)
  return { kind: 'accepted', token: { ...token, entry: used } }
}

/**
 * A login needs no token, but a standby looks up one that is there. Under `new_token` it forwards a login with a token
 * that it has not applied yet (docs/vault/requests.md#token-on-login-path).
 */
export function checkTokenOfLogin(turn: Turn, request: ResolvedRequest): Decision | null {
  return checkSentToken(turn, request) ?? checkWrappingToken(turn, request)
}

function checkSentToken({ node, crypto, now }: Turn, request: ResolvedRequest): Decision | null {
  const { token } = request.http
  if (token === null || token === '' || node.role === 'active') return null
  const forwardsNewTokens = node.config.replication.allow_forwarding_via_token === 'new_token'
  const decision = forwardsNewTokens ? checkTokenIndex(node, crypto, token) : null
  if (decision !== null) return decision
  const found = findToken(node, crypto, now, token)
  return found.kind === 'lease-missing'
    ? (forwardUnknown(node, request) ?? MISSING_LEASE)
    : checkLimitedUse(node, found)
}

/**
 * Checks the index of a token in the body of a request such as `auth/token/lookup`
 * (docs/vault/requests.md#tokens-in-bodies).
 */
export function checkBodyToken({ node, crypto }: Turn, { route, data }: ResolvedRequest): Decision | null {
  const field = route?.spec?.bodyToken
  const token = field === undefined ? undefined : data[field]
  if (typeof token !== 'string' || token === '') return null
  const decision = checkTokenIndex(node, crypto, token)
  // The 403 waits for a commit, because the caller's own token has already been read from storage.
  return decision?.kind === 'reject' && decision !== MISSING_STATE ? rejectAfterLookup(403, 'bad token') : decision
}

/**
 * A standby that does not know the entity of a token forwards the request (docs/vault/requests.md#unknown-entity). The
 * tokens of a disabled or deleted entity cannot be used.
 */
export function checkEntity(node: NodeState, { entry: { entityId } }: PresentedToken): Decision | null {
  if (entityId === '') return null
  const entity = entityOf(node, entityId)
  if (entity === undefined && node.role !== 'active') return { kind: 'forward', cause: 'unknown-entity' }
  return entity === undefined || entity.disabled ? rejectAfterLookup(403, 'permission denied') : null
}
