/**
 * Revokes tokens with their children and their secrets: leaves first, one token at a time, in slices
 * (docs/vault/tokens.md#revocation). Also revokes single secrets.
 *
 * Invariant: the first write of a token's revocation makes it pending, and so invalid. A token is not started while it
 * has children. A job's request is answered after the last write. A slice has at most REVOKE_SLICE_WRITES writes.
 */

import { digestRevocation, type StoredValue } from '@fourtwelve/protocol'
import { isAtUncommittedLimit } from '@fourtwelve/raft'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import { NO_REQUEST, type RequestId, type ResolvedRequest } from '../messages/resolved-request.ts'
import type { Lease, OwnedLease } from '../records/lease.ts'
import { isSecondary } from '../records/replication-role.ts'
import { REVOCATION_PENDING, type TokenEntry } from '../records/token-entry.ts'
import { LEADERSHIP_LOST, respondWith } from '../response/respond.ts'
import { digestOwnKey } from '../state/accessed-keys.ts'
import { isActiveAndNormal } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import {
  canRevoke,
  createCleanupJob,
  createRevokeJob,
  frameOfLease,
  REVOKE_FRAMES_MAX,
  type RevokeFrame,
  type RevokeJob,
  type TokenFrame,
} from '../state/revoke-job.ts'
import { lastWritten, write, WriteOnStandby, type Turn } from '../state/turn.ts'
import {
  accessorKey,
  childPrefix,
  cubbyholePrefix,
  ownedLeasePrefix,
  scopeOf,
  TOKEN_PREFIX,
  tokenKey,
  tokenLeaseKey,
} from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** A revocation pauses after this many writes, which is about twenty tokens. */
const REVOKE_SLICE_WRITES = 128
/** The children of a token are listed in batches of this size. */
const CHILDREN_AT_ONCE = 128
/**
 * A revocation also pauses after listing the children of this many tokens, because descending a deep tree writes
 * nothing.
 */
const DESCENTS_PER_SLICE = 4_096

export interface Revocation {
  readonly saltedId: string
  /** Whether children become orphans, instead of being revoked too. */
  readonly orphanChildren: boolean
  /** The request that gets a 204 when the revocation is done, or null for the node's own work. */
  readonly request: ResolvedRequest | null
}

/**
 * Starts a revocation on the active node. A small one is done when this returns; a large one continues with the event
 * `continue`. Check `canRevoke` before, if there is a request. Without a request, the revocation is skipped when the
 * queue is full.
 */
export function startRevocation(turn: Turn, { saltedId, orphanChildren, request }: Revocation): void {
  if (request === null && !canRevoke(turn.node)) return
  if (request !== null) turn.changed.push(digestRevocation(digestOwnKey(turn.node, tokenKey(saltedId)), orphanChildren))
  startJob(turn, createRevokeJob(saltedId, orphanChildren, request))
}

/** Runs the first slice of a revocation job on the active node, and queues the job if work remains. */
export function startJob(turn: Turn, job: RevokeJob): void {
  if (turn.node.role !== 'active') throw new WriteOnStandby(turn.node, 'a revocation')
  // Earlier writes of this turn belong to the same request.
  job.wrote = lastWritten(turn)
  job.changed = turn.changed
  continueJob(turn, job)
}

/** Runs one slice of the next revocation. Revocations take turns, so that a large tree does not delay a small one. */
export function continueRevocations(turn: Turn): void {
  const { node } = turn
  if (node.role !== 'active') return abandonRevocations(turn)
  if (isAtUncommittedLimit(node.raft)) return
  const job = node.revocations.shift()
  if (job === undefined) return
  turn.changed = job.changed
  continueJob(turn, job)
}

function continueJob(turn: Turn, job: RevokeJob): void {
  if (!runSlice(turn, job)) turn.node.revocations.push(job)
  else if (job.request !== null) respondWith(turn, job.request, { kind: 'done' }, job.wrote)
}

/** Returns whether the job is done. */
function runSlice(turn: Turn, job: RevokeJob): boolean {
  const { store } = turn.node
  let budget = REVOKE_SLICE_WRITES
  let descents = 0
  const spend = (writes: Iterable<Write>): boolean => {
    budget = writeUpTo(turn, job, writes, budget)
    return budget > 0
  }
  for (let prefix = job.prefixes.at(-1); prefix !== undefined; prefix = job.prefixes.at(-1)) {
    // After a demotion, the new primary deletes what is replicated.
    const isOfPrimary = isSecondary(turn.node) && scopeOf(prefix) === 'replicated'
    if (!isOfPrimary && !spend(deletionsUnder(store, prefix))) return false
    job.prefixes.pop()
  }
  for (;;) {
    const frame = nextFrame(job)
    if (frame === 'done') return true
    if (frame === 'later') return false
    const prefix = frame.kind === 'token' ? childPrefix(frame.saltedId) : null
    if (prefix === null || store.count(prefix) === 0) {
      const writes =
        frame.kind === 'token' ? writesToRevoke(store, frame) : deletionsOf(store, [frame.key, frame.indexKey])
      if (!spend(writes)) return false
      job.stack.pop()
      if (frame === job.root) job.root = null
    } else if (job.orphanChildren) {
      if (!spend(writesToOrphan(store, prefix))) return false
    } else {
      if (++descents > DESCENTS_PER_SLICE) return false
      pushChildren(job, prefix, store.listSome(prefix, CHILDREN_AT_ONCE))
    }
  }
}

function nextFrame(job: RevokeJob): RevokeFrame | 'done' | 'later' {
  const frame = job.stack.at(-1)
  if (frame !== undefined) return frame
  if (job.root === null) {
    const next = job.roots.next()
    if (next.done === true) return 'done'
    if (next.value === null) return 'later'
    job.root = next.value
  }
  job.stack.push(job.root)
  return job.root
}

function pushChildren(job: RevokeJob, prefix: string, children: readonly string[]): void {
  for (const child of children) job.stack.push({ kind: 'token', saltedId: child, indexKey: prefix + child })
  if (job.stack.length > REVOKE_FRAMES_MAX) job.stack = job.stack.slice(-REVOKE_FRAMES_MAX / 2)
}

interface Write {
  readonly key: string
  readonly value: StoredValue | null
}

/** Returns what is left of the budget. */
function writeUpTo(turn: Turn, job: RevokeJob, writes: Iterable<Write>, budget: number): number {
  const request: RequestId = job.request?.id ?? NO_REQUEST
  let left = budget
  for (const { key, value } of writes) {
    if (left === 0) return 0
    job.wrote = write(turn, request, key, value)
    left -= 1
  }
  return left
}

/**
 * Yields the writes that revoke one token, in an order that lets the revocation resume after a failover. The entry can
 * be missing, because the parent index may name a token that was never written.
 */
function* writesToRevoke(store: Store, { saltedId, indexKey }: TokenFrame): Generator<Write> {
  const entry = store.getIn<TokenEntry>(TOKEN_PREFIX, saltedId)
  if (entry !== undefined && entry.numUses !== REVOCATION_PENDING) {
    yield { key: tokenKey(saltedId), value: { ...entry, numUses: REVOCATION_PENDING } }
  }
  yield* deletionsUnder(store, cubbyholePrefix(saltedId))
  const parentKey = entry !== undefined && entry.parent !== '' ? childPrefix(entry.parent) + saltedId : indexKey
  yield* ownedLeases(store, ownedLeasePrefix(saltedId))
  const lease = entry === undefined ? '' : tokenLeaseKey(entry)
  yield* deletionsOf(store, [lease, accessorKey(entry?.accessor ?? ''), parentKey, tokenKey(saltedId)])
}

/** Yields the deletions for each secret that a token owns: first its lease, and then its key in the owner's index. */
function* ownedLeases(store: Store, prefix: string): Generator<Write> {
  for (;;) {
    const names = store.listSome(prefix, REVOKE_SLICE_WRITES)
    if (names.length === 0) return
    for (const name of names)
      yield* deletionsOf(store, [store.get<OwnedLease>(prefix + name)?.leaseKey ?? '', prefix + name])
  }
}

function* deletionsOf(store: Store, keys: readonly string[]): Generator<Write> {
  for (const key of keys) if (store.has(key)) yield { key, value: null }
}

function* deletionsUnder(store: Store, prefix: string): Generator<Write> {
  for (;;) {
    const keys = store.keysUnder(prefix, REVOKE_SLICE_WRITES)
    if (keys.length === 0) return
    for (const key of keys) yield { key, value: null }
  }
}

/**
 * Makes the children orphans. This precedes the parent's revocation, so a failover in between leaves all tokens valid.
 */
function* writesToOrphan(store: Store, prefix: string): Generator<Write> {
  for (const child of store.listSome(prefix, CHILDREN_AT_ONCE)) {
    const entry = store.get<TokenEntry>(tokenKey(child))
    if (entry !== undefined && entry.parent !== '') yield { key: tokenKey(child), value: { ...entry, parent: '' } }
    yield { key: prefix + child, value: null }
  }
}

/**
 * Drops all revocations, and fails their requests. The next active node resumes those of tokens that are marked as
 * pending.
 */
export function abandonRevocations(turn: Turn): void {
  for (const { request, wrote } of turn.node.revocations.splice(0)) {
    if (request === null) continue
    respondWith(turn, request, errorOutcome(500, LEADERSHIP_LOST), wrote)
  }
}

/**
 * How many expired leases one timer event starts to revoke. The number is small, because responses wait for the commit
 * of these writes. It grows by one for each waiting response, up to EXPIRED_PER_TURN_MAX, so that leases end as fast as
 * clients can create them.
 */
const EXPIRED_PER_TURN = 16
const EXPIRED_PER_TURN_MAX = 1_024

/** While this is false, the node sets no timer for expired leases. */
export const canRevokeExpired = (node: NodeState): boolean =>
  isActiveAndNormal(node) && canRevoke(node) && !isAtUncommittedLimit(node.raft)

export function revokeExpired(turn: Turn): void {
  const { node, now } = turn
  const limit = Math.min(EXPIRED_PER_TURN + node.waiting.commits.length, EXPIRED_PER_TURN_MAX)
  for (let started = 0; started < limit && canRevokeExpired(node); started++) {
    const expired = node.expiries.firstExpired(now)
    if (expired === null) return
    node.expiries.take(expired)
    const key = expired.prefix + expired.name
    const lease = node.store.getIn<Lease>(expired.prefix, expired.name)
    if (lease !== undefined) startJob(turn, createCleanupJob([], [frameOfLease(key, lease)].values(), null))
  }
}
