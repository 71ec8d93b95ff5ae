/**
 * `sys/leases/`: looks up, renews and revokes leases, by id or by prefix (docs/vault/secrets.md#leases). Older clients
 * leave `leases/` out.
 */

import { micros, MICROS_PER_SECOND, wholeSeconds, type JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readSeconds,
  readString,
  TIDY_STARTED,
  withoutEffect,
  withTrailingSlash,
  wrappedErrorOutcome,
} from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { findLease, type FoundLease } from '../leases/lease-id.ts'
import { renewalError, renewSecret } from '../leases/renew-secret.ts'
import type { Outcome } from '../messages/outcome.ts'
import { idSuffix, namespaceOver, namespacesBelow } from '../namespaces/namespace.ts'
import {
  canRevoke,
  createCleanupJob,
  frameOfLease,
  leasesUnder,
  TOO_MANY_REVOCATIONS,
  type RevokeJob,
} from '../state/revoke-job.ts'
import { LEASE_PREFIX } from '../storage/keys.ts'
import { startJob } from '../tokens/revoke-tree.ts'

const NO_IRREVOCABLE = quietly('no lease is ever irrevocable')

const ID_FIELDS = { lease_id: readString, url_lease_id: readString } as const
const RENEW_FIELDS = { ...ID_FIELDS, increment: readSeconds } as const
const REVOKE_FIELDS = { ...ID_FIELDS, sync: readBool } as const
const PREFIX_FIELDS = { prefix: readString, sync: readBool } as const
const FORCE_FIELDS = {
  ...PREFIX_FIELDS,
  sync: withoutEffect(readBool, quietly('the response always waits, as in Vault')),
} as const
const TYPE_FIELDS = {
  type: readString,
  include_child_namespaces: withoutEffect(readBool, NO_IRREVOCABLE),
  limit: withoutEffect(readString, NO_IRREVOCABLE),
} as const

/** Returns two forms of a path, because the lease id can be in the body or at the end of the path. */
const withId = (spec: PathSpec): readonly PathSpec[] => [spec, { ...spec, path: `${spec.path}/:url_lease_id*` }]

const RENEW_AND_REVOKE: readonly PathSpec[] = [
  ...withId({
    path: 'renew',
    subject: 'lease',
    fields: RENEW_FIELDS,
    operations: { write: { on: 'active', forwardsUntried: 'openbao', handle: renew } },
  }),
  ...withId({
    path: 'revoke',
    subject: 'lease',
    fields: REVOKE_FIELDS,
    revokes: true,
    operations: { write: { on: 'active', forwardsUntried: 'openbao', handle: revoke } },
  }),
  ...['revoke-prefix', 'revoke-force'].map((name): PathSpec => ({
    path: `${name}/:prefix*`,
    subject: 'lease-prefix',
    fields: name === 'revoke-force' ? FORCE_FIELDS : PREFIX_FIELDS,
    sudo: true,
    revokes: true,
    operations: {
      write: {
        on: 'active',
        forwardsUntried: 'openbao',
        handle: (context) => revokePrefix(context, name === 'revoke-force'),
      },
    },
  })),
]

export const LEASES_PATHS: readonly PathSpec[] = [
  // OpenBao 2.5.4 has removed the paths without `leases/` (https://github.com/openbao/openbao/pull/3152).
  ...RENEW_AND_REVOKE.map((spec): PathSpec => ({ ...spec, onlyIn: 'vault' })),
  ...RENEW_AND_REVOKE.map((spec): PathSpec => ({
    ...spec,
    path: `leases/${spec.path}`,
    ...(spec.subject === 'lease' ? { movesTo: 'subject' } : {}),
  })),
  {
    path: 'leases/lookup',
    subject: 'lease',
    movesTo: 'subject',
    fields: { lease_id: readString },
    operations: { write: { on: 'any', handle: lookUp }, list: { on: 'any', handle: list } },
  },
  { path: 'leases/lookup/:prefix*', operations: { list: { on: 'any', handle: list } } },
  {
    path: 'leases/tidy',
    forwardsUnchecked: 'vault',
    operations: { write: { on: 'active', forwardsUntried: 'openbao', handle: () => TIDY_STARTED } },
  },
  {
    path: 'leases/count',
    fields: TYPE_FIELDS,
    operations: { read: { on: 'any', handle: (context) => irrevocable(context, { counts: {}, lease_count: 0 }) } },
  },
  {
    path: 'leases',
    fields: TYPE_FIELDS,
    sudo: true,
    operations: { read: { on: 'any', handle: (context) => irrevocable(context, { lease_count: 0, leases: [] }) } },
  },
]

const NO_ID = errorOutcome(400, 'lease_id must be specified')

function lookUp({ turn: { node, now }, data }: RequestContext): Outcome {
  const { lease_id = '' } = fieldsOf(data, ID_FIELDS)
  if (lease_id === '') return NO_ID
  const found = findLease(node, lease_id)
  if (found === undefined) return errorOutcome(400, 'invalid lease')
  const { issueTime, expireTime, lastRenewal } = found.lease
  const second = wholeSeconds(micros(now + MICROS_PER_SECOND / 2))
  return {
    kind: 'data',
    data: {
      expire_time: expireTime === null ? null : rfc3339Nano(expireTime),
      id: lease_id,
      issue_time: rfc3339Nano(issueTime),
      last_renewal: lastRenewal === null ? null : rfc3339Nano(lastRenewal),
      renewable: renewalError(found.lease, now) === null,
      ttl: expireTime === null ? 0 : Math.trunc(expireTime / MICROS_PER_SECOND - second),
    },
  }
}

/** The names below a prefix; those with more below them end in `/`. */
function list({ turn: { node }, data, mount: { namespace }, sudo }: RequestContext): Outcome {
  if (!sudo) return wrappedErrorOutcome(403, 'permission denied')
  const { prefix = '' } = fieldsOf(data, PREFIX_FIELDS)
  const path = namespace + withTrailingSlash(prefix)
  // A namespace lists its own leases only.
  if (namespaceOver(node, path) !== namespace) return { kind: 'keys', keys: [] }
  const names = node.store.list(LEASE_PREFIX + path)
  const others = prefix === '' ? new Set(namespacesBelow(node, namespace)) : NONE
  const suffix = idSuffix(node, namespace)
  const keys = names.filter((name) => !others.has(name)).map((name) => (name.endsWith('/') ? name : name + suffix))
  return { kind: 'keys', keys }
}

const NONE: ReadonlySet<string> = new Set()

function leaseOf({ turn, data }: RequestContext): { readonly found: FoundLease | undefined } | null {
  const { lease_id, url_lease_id } = fieldsOf(data, ID_FIELDS)
  const id = lease_id || url_lease_id || ''
  return id === '' ? null : { found: findLease(turn.node, id) }
}

function renew(context: RequestContext): Outcome {
  const named = leaseOf(context)
  if (named === null) return NO_ID
  const { increment = 0 } = fieldsOf(context.data, RENEW_FIELDS)
  return named.found === undefined ? errorOutcome(400, 'lease not found') : renewSecret(context, named.found, increment)
}

/** Revoking a token's lease revokes the token. Revoking an unknown lease succeeds. */
function revoke(context: RequestContext): Outcome {
  const named = leaseOf(context)
  if (named === null) return NO_ID
  const { found } = named
  return revokeAll(context, found === undefined ? null : [frameOfLease(found.key, found.lease)])
}

/** Without a `/` at the end, the prefix may be the id of a lease. A forced revocation ignores `sync`. */
function revokePrefix(context: RequestContext, isForced: boolean): Outcome {
  const { node, now } = context.turn
  const { prefix = '' } = fieldsOf(context.data, PREFIX_FIELDS)
  const found = prefix.endsWith('/') ? undefined : findLease(node, prefix)
  if (found !== undefined) return revokeAll(context, [frameOfLease(found.key, found.lease)], isForced)
  const { namespace } = context.mount
  const path = namespace + withTrailingSlash(prefix)
  const hasLeases = namespaceOver(node, path) === namespace && node.store.count(LEASE_PREFIX + path) > 0
  return revokeAll(context, hasLeases ? leasesUnder(node.store, path, now) : null, isForced)
}

/** If `roots` is null, this node knows no lease to revoke, so even a standby reports a success. */
function revokeAll(
  context: RequestContext,
  roots: Iterable<NonNullable<RevokeJob['root']> | null> | null,
  isForced = false,
): Outcome {
  const { turn, request, data } = context
  const sync = isForced || (fieldsOf(data, REVOKE_FIELDS).sync ?? true)
  if (roots === null) return sync ? { kind: 'done' } : QUEUED
  if (turn.node.role !== 'active') return { kind: 'forward' }
  if (!canRevoke(turn.node)) return TOO_MANY_REVOCATIONS
  const job = createCleanupJob([], roots[Symbol.iterator](), sync ? request : null)
  if (sync) {
    startJob(turn, job)
    return { kind: 'later' }
  }
  turn.node.revocations.push(job)
  return QUEUED
}

const QUEUED: Outcome = { kind: 'plain', status: 202, body: null }

/** Reports the leases that an engine failed to revoke. The list is always empty, because no revocation fails here. */
function irrevocable({ data }: RequestContext, none: JsonObject): Outcome {
  const { type = '' } = fieldsOf(data, TYPE_FIELDS)
  return type.toLowerCase() === 'irrevocable' ? { kind: 'data', data: none } : { kind: 'missing' }
}
