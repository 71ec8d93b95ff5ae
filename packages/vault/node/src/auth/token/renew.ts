/**
 * Renews a named token, the token of an accessor, or the caller's own token (Vault 1.14.8, `CalculateTTL`).
 * Invariant: a renewal writes only the lease, so the token's text and its index stay the same. An increment replaces
 * the time that is left.
 */

import { clampMicros, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { goQuote } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readSeconds,
  readString,
  wrappedErrorOutcome,
  type RenewalTerms,
} from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import { viewMount } from '../../backend/storage-view.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { mountOver } from '../../mounts/mount.ts'
import type { Lease } from '../../records/lease.ts'
import type { PresentedToken, TokenEntry } from '../../records/token-entry.ts'
import type { NodeState } from '../../state/node-state.ts'
import { tokenLeaseKey } from '../../storage/keys.ts'
import { findToken, LEASE_MISSING, type TokenLookup } from '../../tokens/find-token.ts'
import { authBlock } from '../../tokens/mint-token.ts'
import { calculateTtl, limitsOf } from '../../tokens/ttl.ts'
import { ACCESSOR_FIELDS, findOwnToken, forNamedAccessor, SELF_FIELDS, withoutReason } from './lookup.ts'
import { findTokenRole } from './token-roles.ts'

const RENEW_FIELDS = { token: readString, increment: readSeconds } as const

export const RENEW_PATHS: readonly PathSpec[] = [
  {
    path: 'renew',
    fields: RENEW_FIELDS,
    bodyToken: 'token',
    subject: 'token',
    movesTo: 'subject',
    operations: { write: { on: 'active', handle: renewNamed } },
  },
  {
    path: 'renew-self',
    movesTo: 'caller',
    fields: { ...RENEW_FIELDS, ...SELF_FIELDS },
    operations: { write: { on: 'active', handle: renewSelf } },
  },
  {
    path: 'renew-accessor',
    subject: 'accessor',
    fields: { ...ACCESSOR_FIELDS, increment: readSeconds },
    operations: { write: { on: 'active', handle: renewByAccessor } },
  },
]

function renewNamed(context: RequestContext): Outcome {
  const { node, crypto, now } = context.turn
  const { token = '', increment } = fieldsOf(context.data, RENEW_FIELDS)
  if (token === '') return errorOutcome(400, 'missing token ID')
  return renewFound(context, findToken(node, crypto, now, token), increment)
}

function renewSelf(context: RequestContext): Outcome {
  const { increment } = fieldsOf(context.data, { increment: readSeconds })
  return renewFound(context, findOwnToken(context), increment)
}

function renewByAccessor(context: RequestContext): Outcome {
  const { increment } = fieldsOf(context.data, { increment: readSeconds })
  return forNamedAccessor(context, {}, (lookup) => withoutReason(renewFound(context, lookup, increment)))
}

/** `increment` is in seconds, and 0 means that the client asks for no particular TTL. */
function renewFound(context: RequestContext, lookup: TokenLookup, increment = 0): Outcome {
  if (lookup.kind === 'lease-missing')
    return wrappedErrorOutcome(500, `error looking up token to renew: ${LEASE_MISSING}`)
  if (lookup.kind !== 'found') return errorOutcome(400, 'token not found')
  if (lookup.token.entry.type === 'batch') return errorOutcome(400, 'batch tokens cannot be renewed')
  return renew(context, lookup.token, increment)
}

function renew(context: RequestContext, { entry, lease, presented }: PresentedToken, increment: number): Outcome {
  const { node, now } = context.turn
  if (lease === null) return errorOutcome(400, 'invalid lease ID')
  if (lease.expireTime === null || !lease.renewable) return errorOutcome(400, 'lease is not renewable')
  // The mount is null if the token's auth method has been disabled.
  const mount = mountOver(node, entry.path) ?? null
  const method = mount === null ? undefined : node.catalog.auth.find(({ type }) => type === mount.type)
  const terms =
    mount === null || method === undefined
      ? ownTerms(node, entry, lease)
      : method.renewalTerms(viewMount(node.store, mount), entry)
  if (terms.kind !== 'terms') return terms
  const grant = calculateTtl(limitsOf(node.config, mount), {
    increment,
    backendTtl: terms.ttl,
    backendMaxTtl: terms.maxTtl,
    explicitMaxTtl: terms.explicitMaxTtl,
    period: terms.period,
    issueTime: lease.issueTime,
    now,
  })
  if (grant.kind === 'past-max') return wrappedErrorOutcome(500, 'past the max TTL, cannot renew')
  const { ttl, warnings } = grant
  const expireTime = clampMicros(now + ttl * MICROS_PER_SECOND)
  const renewed: Lease = { ...lease, expireTime, lastRenewal: now, grantedTtl: ttl, maxTtl: terms.maxTtl }
  put(context, tokenLeaseKey(entry), renewed)
  return {
    kind: 'auth',
    auth: authBlock(node, { presented, entry, leaseDuration: ttl, renewable: true, numUses: lease.numUses }),
    displayName: entry.displayName,
    warnings,
  }
}

/**
 * Returns the renewal terms of a token that no login issued, or whose auth method is disabled. The period and the
 * maximum TTL of a token role are read again (docs/vault/tokens.md#token-roles).
 */
function ownTerms(node: NodeState, entry: TokenEntry, lease: Lease): RenewalTerms | Outcome {
  const limits = entry.role === '' ? entry : findTokenRole(node, entry.namespace, entry.role)
  if (limits === undefined)
    return wrappedErrorOutcome(
      500,
      `failed to renew entry: original token role ${goQuote(entry.role)} could not be found, not renewing`,
    )
  const { period, explicitMaxTtl } = limits
  return { kind: 'terms', ttl: lease.grantedTtl, maxTtl: lease.maxTtl, period, explicitMaxTtl }
}
