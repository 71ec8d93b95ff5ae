/**
 * A revocation in progress.
 * Invariant: a job stores only its position; what is left to do is read from the store. So two jobs can meet at one
 * token without revoking it twice. A restart loses the jobs, but every token that one has started is
 * REVOCATION_PENDING, and is revoked again.
 */

import { NO_INDEX, type Micros, type WalIndex } from '@fourtwelve/protocol'
import { errorOutcome, type Content } from '@fourtwelve/vault-sdk'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import type { Lease } from '../records/lease.ts'
import { LEASE_PREFIX, ownedLeasePrefix } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** The maximum number of revocations in progress. At the limit, a request to revoke gets a 503. */
export const REVOCATIONS_MAX = 10_000
/** The maximum size of a job's stack. Above it, the older half is dropped, and later found again from the root. */
export const REVOKE_FRAMES_MAX = 4_096

export interface RevokeJob {
  /** Children become orphans instead of being revoked too. */
  readonly orphanChildren: boolean
  /** The request to answer when the job is done, or null if no response waits for it. */
  readonly request: ResolvedRequest | null
  /** The storage prefixes, such as those of a mount or namespace, whose keys are deleted before anything is revoked. */
  readonly prefixes: string[]
  /** Yields further tokens and leases to revoke. It yields null to pause a long search until the next slice of work. */
  readonly roots: Iterator<RevokeFrame | null>
  /** The current lease, or the current token until its whole tree is revoked. */
  root: RevokeFrame | null
  /** The stack of the depth-first walk from `root`. Its last element is handled next. */
  stack: RevokeFrame[]
  /** The last index that the job has written, or 0. */
  wrote: WalIndex
  /** The digests of the keys that the job has changed so far, as in `Turn.changed`. */
  changed: number[]
}

export type RevokeFrame = TokenFrame | LeaseFrame

export interface TokenFrame {
  readonly kind: 'token'
  readonly saltedId: string
  /** The token's key in the parent index, which is empty for the root of the tree. */
  readonly indexKey: string
}

/** The lease of a secret. */
interface LeaseFrame {
  readonly kind: 'lease'
  readonly key: string
  /** The lease's key in its owner's index of leases, which is empty if it has no owner. */
  readonly indexKey: string
}

export const createRevokeJob = (
  saltedId: string,
  orphanChildren: boolean,
  request: ResolvedRequest | null,
): RevokeJob => ({
  orphanChildren,
  request,
  prefixes: [],
  roots: [].values(),
  root: rootFrame(saltedId),
  stack: [],
  wrote: NO_INDEX,
  changed: [],
})

const rootFrame = (saltedId: string): TokenFrame => ({ kind: 'token', saltedId, indexKey: '' })

/** Returns what to revoke for a lease: the token if it is a token's lease, and otherwise the lease itself. */
export const frameOfLease = (key: string, { owner, secret }: Lease): RevokeFrame =>
  secret === undefined
    ? rootFrame(owner)
    : { kind: 'lease', key, indexKey: owner === '' ? '' : ownedLeasePrefix(owner) + nameOfLease(key) }

const nameOfLease = (key: string): string => key.slice(key.lastIndexOf('/') + 1)

/** Deletes all keys below the prefixes, then revokes `roots`. */
export const createCleanupJob = (
  prefixes: readonly string[],
  roots: RevokeJob['roots'],
  request: ResolvedRequest | null,
): RevokeJob => ({
  orphanChildren: false,
  request,
  prefixes: [...prefixes],
  roots,
  root: null,
  stack: [],
  wrote: NO_INDEX,
  changed: [],
})

/** A search for leases pauses after this many, so that it does not block the node. */
const KEYS_PER_SLICE = 4_096

/**
 * Yields the leases that were issued below a path up to `now`, as the roots of a job. Later leases belong to a new
 * mount or namespace at the same path.
 */
export function* leasesUnder(store: Store, path: string, now: Micros): Generator<RevokeFrame | null> {
  let searched = 0
  for (const { prefix, name, value: lease } of store.itemsUnder<Lease>(LEASE_PREFIX)) {
    const key = prefix + name
    if (key.startsWith(path, LEASE_PREFIX.length) && lease.issueTime <= now) yield frameOfLease(key, lease)
    searched += 1
    if (searched % KEYS_PER_SLICE === 0) yield null
  }
}

interface Revocations {
  readonly revocations: RevokeJob[]
}

export const canRevoke = ({ revocations }: Revocations): boolean => revocations.length < REVOCATIONS_MAX

export const TOO_MANY_REVOCATIONS: Content = errorOutcome(503, `${REVOCATIONS_MAX} revocations are under way`)

/** Queues a token and its descendants for revocation, unless the token is queued already or the queue is full. */
export function queueRevocation(node: Revocations, saltedId: string): void {
  const waits = node.revocations.some((job) => job.root?.kind === 'token' && job.root.saltedId === saltedId)
  if (!waits && canRevoke(node)) node.revocations.push(createRevokeJob(saltedId, false, null))
}
