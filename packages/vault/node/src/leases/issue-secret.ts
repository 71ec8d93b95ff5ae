/**
 * Issues a leased secret. The node that handles the request creates it, and the active node stores its lease
 * (docs/vault/secrets.md#lease-owners).
 * Invariant: a token owns the secrets that it requested. Those of a batch token belong to its parent, and end with the
 * batch token at the latest.
 */

import { clampMicros, micros, MICROS_PER_SECOND, randomBase62, wholeSeconds } from '@fourtwelve/protocol'
import { errorOutcome, wrappedErrorOutcome, type CreatedSecret } from '@fourtwelve/vault-sdk'
import { tokenOf, type RequestContext } from '../backend/context.ts'
import type { ActiveResult, NewSecret } from '../messages/active-call.ts'
import { invalidToken, type Outcome } from '../messages/outcome.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import { mountOver } from '../mounts/mount.ts'
import type { Lease, OwnedLease } from '../records/lease.ts'
import { expireTimeOf, REVOCATION_PENDING } from '../records/token-entry.ts'
import { write, type Turn } from '../state/turn.ts'
import { leaseKey, ownedLeasePrefix } from '../storage/keys.ts'
import { findBySaltedId } from '../tokens/find-token.ts'
import { calculateTtl, limitsOf, NEGATIVE_MAX_TTL } from '../tokens/ttl.ts'
import { leaseIdOf } from './lease-id.ts'

/** Asks the active node to store the lease of a new secret. The calling operation must be declared `on: 'shared'`. */
export function issueSecret(context: RequestContext, { data, internal, ttl, maxTtl }: CreatedSecret): Outcome {
  if (context.request.http.inlineAuth !== undefined)
    return errorOutcome(500, 'requests with inline authentication cannot generate leases')
  const { entry } = tokenOf(context)
  const isBatch = entry.type === 'batch'
  const secret: NewSecret = {
    data,
    internal,
    ttl,
    maxTtl,
    limits: limitsOf(context.turn.node.config, context.mount),
    path: context.path.replace(/\/$/, ''),
    owner: isBatch ? entry.parent : entry.saltedId,
    latest: isBatch ? expireTimeOf(entry) : null,
  }
  return { kind: 'call-active', call: { kind: 'issue-secret', secret } }
}

/** The number of random characters that follow the path in a lease id. */
const NAME_LENGTH = 24

/** Stores the lease of a secret. Only on the active node. */
export function storeSecret(turn: Turn, request: RequestId, secret: NewSecret): ActiveResult {
  const { node, now, crypto } = turn
  const { path, owner, latest, data, internal, maxTtl } = secret
  const rejection = ownerRejection(turn, owner)
  if (rejection !== null) return rejection
  const mount = mountOver(node, `${path}/`)
  const grant = calculateTtl(secret.limits, { backendTtl: secret.ttl, backendMaxTtl: maxTtl, now })
  if (grant.kind === 'past-max') return wrappedErrorOutcome(500, NEGATIVE_MAX_TTL)
  const wanted = clampMicros(now + grant.ttl * MICROS_PER_SECOND)
  const expireTime = latest !== null && latest < wanted ? latest : wanted
  const lease: Lease = {
    owner,
    issueTime: now,
    expireTime,
    lastRenewal: null,
    renewable: true,
    numUses: 0,
    grantedTtl: grant.ttl,
    maxTtl,
    secret: { internal, latest },
  }
  const name = randomBase62(crypto, NAME_LENGTH)
  const key = leaseKey(path, name)
  write(turn, request, key, lease)
  const owned: OwnedLease = { leaseKey: key }
  if (owner !== '') write(turn, request, ownedLeasePrefix(owner) + name, owned)
  return {
    kind: 'secret',
    data,
    leaseId: leaseIdOf(node, mount?.namespace ?? '', key),
    renewable: true,
    leaseDuration: wholeSeconds(micros(expireTime - now + MICROS_PER_SECOND / 2)),
    warnings: grant.warnings,
  }
}

/** Checks the owning token again, because it may have become invalid since the request was authenticated. */
function ownerRejection({ node, now }: Turn, owner: string): ActiveResult | null {
  if (owner === '') return null
  const found = findBySaltedId(node, now, owner, { tainted: true })
  if (found.kind !== 'found') return errorOutcome(403, invalidToken(node.config))
  const { entry, lease } = found.token
  if (entry.numUses !== REVOCATION_PENDING) return null
  return lease !== null && lease.numUses > 0 ? LAST_USE : errorOutcome(403, invalidToken(node.config))
}

const LAST_USE = errorOutcome(
  400,
  'Secret cannot be returned; token had one use left, so leased credentials were immediately revoked.',
)
