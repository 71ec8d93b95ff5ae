/**
 * `auth/token/lookup`, by token, accessor or the request's own token, and the list of all accessors
 * (docs/vault/tokens.md#token-lookup).
 */

import { micros, wholeSeconds, type JsonObject, type JsonValue, type Micros } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readString,
  withoutEffect,
  wrappedErrorOutcome,
  type FieldTable,
} from '@fourtwelve/vault-sdk'
import { tokenOf, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { pathWithin } from '../../mounts/mount.ts'
import { idSuffix } from '../../namespaces/namespace.ts'
import { identityPolicies } from '../../records/group.ts'
import { expireTimeOf, REVOCATION_PENDING, type PresentedToken, type TokenEntry } from '../../records/token-entry.ts'
import type { NodeState } from '../../state/node-state.ts'
import type { Turn } from '../../state/turn.ts'
import { ACCESSOR_PREFIX } from '../../storage/keys.ts'
import {
  findByAccessor,
  findToken,
  LEASE_MISSING,
  type LookupOptions,
  type TokenLookup,
} from '../../tokens/find-token.ts'

export const ACCESSOR_FIELDS: FieldTable = { accessor: readString }
export const SELF_FIELDS: FieldTable = {
  token: withoutEffect(readString, quietly('the header names the token, as in Vault')),
}

export const LOOKUP_PATHS: readonly PathSpec[] = [
  {
    path: 'lookup',
    fields: { token: readString },
    bodyToken: 'token',
    subject: 'token',
    movesTo: 'subject-or-caller',
    operations: { read: { on: 'any', handle: lookUp }, write: { on: 'any', handle: lookUp } },
  },
  {
    path: 'lookup-self',
    movesTo: 'caller',
    fields: SELF_FIELDS,
    operations: { read: { on: 'any', handle: lookUpSelf }, write: { on: 'any', handle: lookUpSelf } },
  },
  {
    path: 'lookup-accessor',
    subject: 'accessor',
    fields: ACCESSOR_FIELDS,
    operations: {
      write: {
        on: 'any',
        handle: (context) =>
          forNamedAccessor(context, { tainted: true }, (lookup) => withoutReason(lookupOutcome(context, lookup))),
      },
    },
  },
  {
    path: 'accessors',
    sudo: true,
    operations: {
      list: { on: 'any', handle: listAccessors },
    },
  },
]

/** Lists the accessors of the mount's namespace. Outside the root namespace, an accessor ends in its namespace's id. */
function listAccessors({ turn: { node }, mount }: RequestContext): Outcome {
  const suffix = idSuffix(node, mount.namespace)
  const all = node.store.list(ACCESSOR_PREFIX)
  return { kind: 'keys', keys: all.filter((name) => (suffix === '' ? !name.includes('.') : name.endsWith(suffix))) }
}

function lookUp(context: RequestContext): Outcome {
  const { node, crypto, now } = context.turn
  const { token = '' } = fieldsOf(context.data, { token: readString })
  return token === ''
    ? lookUpSelf(context)
    : lookupOutcome(context, findToken(node, crypto, now, token, { tainted: true }))
}

function lookUpSelf(context: RequestContext): Outcome {
  return lookupOutcome(
    context,
    hasUnstoredToken(context) ? { kind: 'absent' } : { kind: 'found', token: tokenOf(context) },
  )
}

/** Whether the caller has the service token of an inline login. OpenBao does not find it when it looks it up again. */
export const hasUnstoredToken = ({ request, token }: RequestContext): boolean =>
  request.http.inlineAuth !== undefined && token?.entry.type === 'service'

/** Looks up the caller's token again, as some of Vault's handlers do. They miss a token after its last use. */
export function findOwnToken(context: RequestContext): TokenLookup {
  const token = tokenOf(context)
  const isGone = token.entry.numUses === REVOCATION_PENDING || hasUnstoredToken(context)
  return isGone ? { kind: 'absent' } : { kind: 'found', token }
}

function lookupOutcome({ turn }: RequestContext, lookup: TokenLookup): Outcome {
  switch (lookup.kind) {
    case 'found':
      return { kind: 'data', data: lookupData(turn, lookup.token) }
    case 'absent':
      return errorOutcome(403, 'bad token')
    case 'lease-missing':
      return errorOutcome(400, LEASE_MISSING)
  }
}

/** The parent is left out, as in Vault. Keys are sorted when the response is sent. */
function lookupData({ node, now }: Turn, { presented, entry, lease: stored }: PresentedToken): JsonObject {
  const data: Record<string, JsonValue> = {
    accessor: entry.accessor,
    creation_time: wholeSeconds(entry.creationTime),
    creation_ttl: entry.ttl,
    display_name: entry.displayName,
    entity_id: entry.entityId,
    expire_time: null,
    explicit_max_ttl: entry.explicitMaxTtl,
    id: presented,
    meta: entry.meta,
    num_uses: entry.numUses,
    orphan: entry.parent === '',
    path: pathWithin(entry.namespace, entry.path),
    policies: entry.policies,
    ttl: 0,
    type: entry.type,
  }
  if (entry.period > 0) data['period'] = entry.period
  if (entry.namespace !== '') data['namespace_path'] = entry.namespace
  if (entry.role !== '') data['role'] = entry.role
  addIdentityPolicies(node, entry, data)
  if (entry.boundCidrs.length > 0) data['bound_cidrs'] = entry.boundCidrs
  const lease = stored ?? (entry.type === 'batch' ? leaseOfBatch(entry) : null)
  if (lease === null) return data
  data['issue_time'] = rfc3339Nano(lease.issueTime)
  data['renewable'] = lease.renewable
  if (lease.expireTime !== null) {
    data['expire_time'] = rfc3339Nano(lease.expireTime)
    data['ttl'] = Math.max(0, wholeSeconds(micros(lease.expireTime - now)))
  }
  if (lease.lastRenewal !== null) {
    data['last_renewal'] = rfc3339Nano(lease.lastRenewal)
    data['last_renewal_time'] = wholeSeconds(lease.lastRenewal)
  }
  return data
}

/** Adds the policies of the token's entity and its groups. Policies of other namespaces get their own field. */
function addIdentityPolicies(node: NodeState, entry: TokenEntry, data: Record<string, JsonValue>): void {
  const all = identityPolicies(node, entry)
  if (all.size === 0) return
  const policies = new Map(all)
  data['identity_policies'] = policies.get(entry.namespace) ?? null
  policies.delete(entry.namespace)
  data['external_namespace_policies'] = Object.fromEntries(policies)
}

interface LeaseTimes {
  readonly issueTime: Micros
  readonly expireTime: Micros | null
  readonly lastRenewal: Micros | null
  readonly renewable: boolean
}

/** A batch token has no lease, but Vault shows one. */
const leaseOfBatch = (entry: TokenEntry): LeaseTimes => ({
  issueTime: entry.creationTime,
  expireTime: expireTimeOf(entry),
  lastRenewal: null,
  renewable: false,
})

/** Looks up the token behind the accessor in the body. `unknown` is the outcome when there is no such accessor. */
export function forNamedAccessor(
  context: RequestContext,
  { unknown = INVALID_ACCESSOR, ...options }: LookupOptions & { readonly unknown?: Outcome },
  handle: (lookup: TokenLookup) => Outcome,
): Outcome {
  const { accessor = '' } = fieldsOf(context.data, { accessor: readString })
  if (accessor === '') return wrappedErrorOutcome(400, 'missing accessor')
  const { node, now } = context.turn
  const lookup = findByAccessor(node, now, accessor, options)
  return lookup === null ? unknown : handle(lookup)
}

/** Replaces an error with a generic one, as Vault does when a request names a token by its accessor. */
export function withoutReason(outcome: Outcome): Outcome {
  if (outcome.kind !== 'error' || outcome.wrapped === true) return outcome
  return wrappedErrorOutcome(outcome.status, outcome.status === 403 ? 'permission denied' : 'invalid request')
}

const INVALID_ACCESSOR: Outcome = wrappedErrorOutcome(400, 'invalid accessor')
