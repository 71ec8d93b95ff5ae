/**
 * Locks a user after too many failed logins, for every auth method (docs/vault/auth.md#user-lockout).
 * Invariant: each node counts in its own memory, and loses the counts in a restart. The lock is a storage write: the
 * node that counted rejects logins at once, the others when they have applied it.
 */

import { micros, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import type { Content } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { ActiveCall } from '../messages/active-call.ts'
import type { Outcome } from '../messages/outcome.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import type { LoginAlias } from '../records/entity.ts'
import type { NodeState } from '../state/node-state.ts'
import { write, type Turn } from '../state/turn.ts'
import { lockedUserKey } from '../storage/keys.ts'

/** Failed logins until a user is locked. */
const LOCKOUT_THRESHOLD = 5
/** How long a lock lasts, and how long failures count after the last one. */
const LOCKOUT_DURATION: Micros = micros(15 * 60 * MICROS_PER_SECOND)
/** Users whose failures are counted; beyond, the one that failed longest ago is dropped. */
export const FAILURES_KEPT = 10_000

/** Stored at `lockedUserKey`. An expired lock stays until the next one replaces it. */
interface LockedUser {
  readonly until: Micros
}

const keyOf = ({ mountAccessor, name }: LoginAlias): string => `${mountAccessor}/${name}`

/** Vault must know whose login it is before it calls the method, so a missing name is an error of its own. */
export const isLockoutEnabled = (node: NodeState): boolean => node.config.switches.user_lockout === 'on'

/** Whether a user is locked, as far as this node knows. */
export function isLocked({ turn: { node, now }, mount }: RequestContext, name: string): boolean {
  if (!isLockoutEnabled(node)) return false
  const own = node.loginFailures.get(keyOf({ mountAccessor: mount.accessor, name }))
  if (own !== undefined && own.count >= LOCKOUT_THRESHOLD && now < own.last + LOCKOUT_DURATION) return true
  const lock = node.store.get<LockedUser>(lockedUserKey(mount.accessor, name))
  return lock !== undefined && now < lock.until
}

/** The outcome of a failed login of a user that exists. One failure too many locks the user through the active node. */
export function failedLogin({ turn: { node, now }, mount }: RequestContext, name: string, response: Content): Outcome {
  const user = { mountAccessor: mount.accessor, name }
  if (!isLockoutEnabled(node) || countFailure(node, user, now) < LOCKOUT_THRESHOLD) return response
  const call: ActiveCall = { kind: 'lock-user', ...user, until: micros(now + LOCKOUT_DURATION) }
  return { kind: 'call-active', call, content: response }
}

/** Returns how often the user has failed, this time included. */
export function countFailure({ loginFailures }: NodeState, user: LoginAlias, now: Micros): number {
  const key = keyOf(user)
  const before = loginFailures.get(key)
  const count = before === undefined || now > before.last + LOCKOUT_DURATION ? 1 : before.count + 1
  // Deleted first, so that the map stays in the order of the last failures.
  loginFailures.delete(key)
  loginFailures.set(key, { count, last: now })
  const oldest = loginFailures.size > FAILURES_KEPT ? loginFailures.keys().next().value : undefined
  if (oldest !== undefined) loginFailures.delete(oldest)
  return count
}

/** After a successful login. */
export const clearFailures = (node: NodeState, user: LoginAlias): void => {
  node.loginFailures.delete(keyOf(user))
}

/** Stores a lock, for the node that counted the failures. Only on the active node. */
export function lockUser(
  turn: Turn,
  request: RequestId,
  { mountAccessor, name, until }: Extract<ActiveCall, { readonly kind: 'lock-user' }>,
): void {
  const locked: LockedUser = { until }
  write(turn, request, lockedUserKey(mountAccessor, name), locked)
}
