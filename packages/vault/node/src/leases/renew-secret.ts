/**
 * Renews the lease of a secret (Vault 1.14.8, vault/expiration.go).
 *
 * Invariant: a renewal is one write. Its increment replaces the remaining time, and the secret itself does not change.
 */

import { clampMicros, micros, MICROS_PER_SECOND, wholeSeconds, type Micros } from '@fourtwelve/protocol'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../backend/context.ts'
import { viewMount } from '../backend/storage-view.ts'
import type { Outcome } from '../messages/outcome.ts'
import { mountOver } from '../mounts/mount.ts'
import type { Lease } from '../records/lease.ts'
import { LEASE_PREFIX } from '../storage/keys.ts'
import { calculateTtl, limitsOf } from '../tokens/ttl.ts'
import { leaseIdOf, type FoundLease } from './lease-id.ts'

/** Why a lease cannot be renewed, in Vault's order; null when it can. */
export function renewalError({ expireTime, renewable }: Lease, now: Micros): string | null {
  if (expireTime === null) return 'lease is not renewable'
  if (expireTime <= now) return 'lease expired'
  return renewable ? null : 'lease is not renewable'
}

/** `increment` is in seconds. With 0, the TTL of the secret's role is used. */
export function renewSecret(context: RequestContext, { key, lease }: FoundLease, increment: number): Outcome {
  const { node, now } = context.turn
  const error = renewalError(lease, now)
  if (error !== null) return errorOutcome(400, error)
  const { secret } = lease
  if (secret === undefined) return errorOutcome(400, 'tokens cannot be renewed through this endpoint')
  const mount = mountOver(node, `${key.slice(LEASE_PREFIX.length)}/`)
  const engine = node.catalog.secret.find(({ type }) => type === mount?.type)
  if (mount === undefined || engine?.leaseTerms === undefined)
    return errorOutcome(400, 'unable to retrieve system view from router')
  const terms = engine.leaseTerms(viewMount(node.store, mount), secret.internal)
  if ('error' in terms) return failed(terms.error)
  const { ttl, maxTtl } = terms.value
  const { issueTime } = lease
  const grant = calculateTtl(limitsOf(node.config, mount), {
    increment,
    backendTtl: ttl,
    backendMaxTtl: maxTtl,
    issueTime,
    now,
  })
  if (grant.kind === 'past-max') return failed('past the max TTL, cannot renew')
  const wanted = clampMicros(now + grant.ttl * MICROS_PER_SECOND)
  const expireTime = secret.latest !== null && secret.latest < wanted ? secret.latest : wanted
  const renewed: Lease = { ...lease, expireTime, lastRenewal: now, grantedTtl: grant.ttl, maxTtl }
  put(context, key, renewed)
  return {
    kind: 'secret',
    data: null,
    leaseId: leaseIdOf(node, mount.namespace, key),
    renewable: true,
    leaseDuration: wholeSeconds(micros(expireTime - now)),
    warnings: grant.warnings,
  }
}

/** Vault's error text includes the engine's nil response, as Go prints it. */
const failed = (why: string): Outcome =>
  errorOutcome(400, `failed to renew entry: resp: (*logical.Response)(nil) err: ${why}`)
