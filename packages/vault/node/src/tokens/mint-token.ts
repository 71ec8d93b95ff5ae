/**
 * Creates tokens. A service token is written on the active node: accessor, parent index, entry and lease, in this
 * order. A consistent token contains the index of the last one (docs/vault/replication.md#token-index). A batch token
 * is sealed on the node that handles the request.
 * Invariant: a node that has applied a token's index has everything of the token. Its id is never stored, only the
 * salted form.
 */

import {
  clampMicros,
  dialectOf,
  LEGACY_SERVICE_PREFIX,
  micros,
  MICROS_PER_SECOND,
  NO_INDEX,
  randomBase62,
  SERVICE_PREFIX,
  type JsonObject,
  type JsonValue,
  type StoredValue,
  type WalIndex,
} from '@fourtwelve/protocol'
import type { RequestId } from '../messages/resolved-request.ts'
import { idSuffix, namespaceIdOf } from '../namespaces/namespace.ts'
import { epochOf, tokenCrypto } from '../records/consistent-token.ts'
import { identityPolicies, withoutDuplicates } from '../records/group.ts'
import type { Lease } from '../records/lease.ts'
import {
  CHILD_ENTRY,
  type AccessorEntry,
  type NewToken,
  type PresentedToken,
  type TokenEntry,
} from '../records/token-entry.ts'
import type { NodeState } from '../state/node-state.ts'
import { write, writeBatch, type Turn } from '../state/turn.ts'
import { accessorKey, childPrefix, cubbyholePrefix, TOKEN_PREFIX, tokenKey, tokenLeaseKey } from '../storage/keys.ts'
import { keyTermOf } from '../records/keyring.ts'
import { sealEntry } from './batch-entry.ts'

export interface MintedToken {
  /** The token as the client receives it. */
  readonly presented: string
  readonly entry: TokenEntry
  readonly lease: Lease | null
  /** The index of the last write that created the token, or 0 for a batch token. */
  readonly index: WalIndex
}

/** The number of base62 characters in an accessor, and in a token id after its prefix. */
const ID_LENGTH = 24

/**
 * Creates and stores a service token, which only the active node can do. `cubbyhole` has its initial cubbyhole values
 * by path.
 */
export function mintToken(
  turn: Turn,
  request: RequestId,
  token: NewToken,
  cubbyhole: ReadonlyMap<string, StoredValue> = EMPTY,
): MintedToken {
  const { crypto, node } = turn
  const consistent = node.config.switches.consistent_tokens === 'on'
  const { presented: inner, entry } = drawServiceToken(turn, token)
  const lease = token.leased ? leaseOf(entry, token) : null
  const index = store(turn, request, entry, lease, cubbyhole)
  // Operators type root tokens, so Vault keeps them short. A custom id is never changed.
  const bare = !consistent || token.customId !== null || isOnlyRoot(token)
  const carried = node.config.switches.edition === 'community' ? NO_INDEX : index
  const presented = bare
    ? inner
    : dialectOf(node.config).encodeToken(tokenCrypto(node, crypto), inner, carried, epochOf(node))
  return { presented, entry, lease, index }
}

/** Draws the id and the accessor of a service token. `presented` is the id alone, without an index. */
function drawServiceToken(turn: Turn, token: NewToken): Pick<MintedToken, 'presented' | 'entry'> {
  const { crypto, node } = turn
  const prefix = node.config.switches.consistent_tokens === 'on' ? SERVICE_PREFIX : LEGACY_SERVICE_PREFIX
  const suffix = idSuffix(node, token.namespace)
  const id = token.customId ?? prefix + randomBase62(crypto, ID_LENGTH) + suffix
  return { presented: id, entry: entryOf(turn, token, crypto.saltedId(id), randomBase62(crypto, ID_LENGTH) + suffix) }
}

const EMPTY: ReadonlyMap<string, StoredValue> = new Map()

/** Creates a batch token. Any node can do this, because nothing is written. */
export function sealToken(turn: Turn, token: NewToken): MintedToken {
  const { node, crypto } = turn
  const entry = entryOf(turn, token, '', '')
  // The format has no negative TTL, so such a token is sealed as one that has expired already.
  const expired = token.ttl < 0 ? { ...entry, creationTime: micros(turn.now - 2 * MICROS_PER_SECOND), ttl: 1 } : null
  const sealed = sealEntry(crypto, expired ?? entry, {
    parent: token.parent === '' ? '' : (node.store.getIn<TokenEntry>(TOKEN_PREFIX, token.parent)?.accessor ?? ''),
    namespaceId: namespaceIdOf(node, token.namespace),
    legacy: node.config.switches.consistent_tokens === 'off',
    keyTerm: keyTermOf(node),
  })
  const presented = sealed + idSuffix(node, token.namespace)
  return { presented, entry, lease: null, index: NO_INDEX }
}

const isOnlyRoot = (token: NewToken): boolean => token.policies.length === 1 && token.policies[0] === 'root'

function entryOf(turn: Turn, token: NewToken, saltedId: string, accessor: string): TokenEntry {
  return {
    type: token.type,
    namespace: token.namespace,
    saltedId,
    accessor,
    parent: token.parent,
    policies: token.policies,
    path: token.path,
    meta: token.meta,
    displayName: token.displayName,
    numUses: token.numUses,
    creationTime: turn.now,
    ttl: token.ttl,
    explicitMaxTtl: token.explicitMaxTtl,
    period: token.period,
    entityId: token.entityId,
    boundCidrs: token.boundCidrs,
    role: token.role,
  }
}

const leaseOf = (entry: TokenEntry, token: NewToken): Lease => ({
  owner: entry.saltedId,
  issueTime: entry.creationTime,
  expireTime: token.ttl === 0 ? null : clampMicros(entry.creationTime + token.ttl * MICROS_PER_SECOND),
  lastRenewal: null,
  renewable: token.renewable,
  numUses: token.numUses,
  grantedTtl: token.ttl,
  maxTtl: token.maxTtl,
})

/**
 * Writes the accessor, parent index, entry, cubbyhole and lease, and returns the last index. By default each is its own
 * log entry, so a standby may have applied only some.
 */
function store(
  turn: Turn,
  request: RequestId,
  entry: TokenEntry,
  lease: Lease | null,
  cubbyhole: ReadonlyMap<string, StoredValue>,
): WalIndex {
  const { saltedId, parent } = entry
  const accessor: AccessorEntry = { saltedId }
  write(turn, request, accessorKey(entry.accessor), accessor)
  if (parent !== '') write(turn, request, childPrefix(parent) + saltedId, CHILD_ENTRY)
  const ofLease = lease === null ? [] : [{ key: tokenLeaseKey(entry), value: lease }]
  const isCombined = turn.node.config.switches.lease_entry === 'combined'
  let index = writeBatch(turn, request, [{ key: tokenKey(saltedId), value: entry }, ...(isCombined ? ofLease : [])])
  // The cubbyhole is written after the token, so that a failover leaves no cubbyhole without a token.
  for (const [path, value] of cubbyhole) index = write(turn, request, cubbyholePrefix(saltedId) + path, value)
  return isCombined || lease === null ? index : writeBatch(turn, request, ofLease)
}

export interface GrantedToken {
  readonly kind: 'auth'
  readonly auth: JsonObject
  readonly warnings: readonly string[]
  readonly displayName: string
}

/** Creates a token and the `auth` block of the response. Only the active node can do this for a service token. */
export function grantToken(turn: Turn, request: RequestId, token: NewToken, warnings: readonly string[]): GrantedToken {
  const { presented, entry } = token.type === 'service' ? mintToken(turn, request, token) : sealToken(turn, token)
  const { ttl, renewable, numUses } = token
  const auth = authBlock(turn.node, { presented, entry, leaseDuration: ttl, renewable, numUses })
  return { kind: 'auth', auth, displayName: entry.displayName, warnings }
}

export interface UnstoredToken extends GrantedToken {
  readonly token: PresentedToken
}

/** Creates a token for a single request. Nothing is written, so a standby can create even a service token. */
export function grantUnstoredToken(turn: Turn, token: NewToken): UnstoredToken {
  const { presented, entry } = token.type === 'service' ? drawServiceToken(turn, token) : sealToken(turn, token)
  const { ttl, renewable, numUses, displayName } = token
  const auth = authBlock(turn.node, { presented, entry, leaseDuration: ttl, renewable, numUses })
  return { kind: 'auth', auth, displayName, warnings: [], token: { presented, entry, lease: null } }
}

interface AuthGrant {
  /** The text for the client; empty when the response must not contain it. */
  readonly presented: string
  readonly entry: TokenEntry
  /** The lease duration is in seconds. */
  readonly leaseDuration: number
  readonly renewable: boolean
  /** The number of uses that the token was created with. */
  readonly numUses: number
}

/** Builds the `auth` object of a response, with its fields in the order that was observed on Vault. */
export function authBlock(
  node: NodeState,
  { presented, entry, leaseDuration, renewable, numUses }: AuthGrant,
): JsonObject {
  const ofIdentity = identityPolicies(node, entry).get(entry.namespace) ?? []
  const auth: Record<string, JsonValue> = {
    client_token: presented,
    accessor: entry.accessor,
    policies: ofIdentity.length === 0 ? entry.policies : withoutDuplicates([...entry.policies, ...ofIdentity]),
  }
  if (entry.policies.length > 0) auth['token_policies'] = entry.policies
  if (ofIdentity.length > 0) auth['identity_policies'] = ofIdentity
  auth['metadata'] = entry.meta
  auth['lease_duration'] = leaseDuration
  auth['renewable'] = renewable
  auth['entity_id'] = entry.entityId
  auth['token_type'] = entry.type
  auth['orphan'] = entry.parent === ''
  auth['mfa_requirement'] = null
  auth['num_uses'] = numUses
  return auth
}

/**
 * Creates and returns a root token. If `text` is null, the token is random and has no lease, as after `sys/init`.
 * Otherwise it has a lease that never expires, as with `vault server -dev -dev-root-token-id`.
 */
export function mintRootToken(turn: Turn, request: RequestId, text: string | null): string {
  const origin = text === null ? INITIALIZED : { ...DEVELOPMENT, customId: text }
  return mintToken(turn, request, { ...ROOT, ...origin }).presented
}

const INITIALIZED = { customId: null, path: 'auth/token/root', displayName: 'root', leased: false }
const DEVELOPMENT = { path: 'auth/token/create', displayName: 'token', leased: true }

const ROOT: Omit<NewToken, 'customId' | 'path' | 'displayName' | 'leased'> = {
  type: 'service',
  namespace: '',
  parent: '',
  policies: ['root'],
  meta: null,
  numUses: 0,
  ttl: 0,
  maxTtl: 0,
  explicitMaxTtl: 0,
  period: 0,
  renewable: false,
  entityId: '',
  boundCidrs: [],
  role: '',
}
