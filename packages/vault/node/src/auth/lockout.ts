/**
 * Locks a user after too many failed logins (docs/vault/auth.md#user-lockout).
 * Invariant: each node counts in its own memory, and loses the counts in a restart. The lock is a storage write: the
 * node that counted rejects logins at once, the others when they have applied it. A node forgets its count when it
 * applies an unlock. A standby of OpenBao forwards the login that would store the lock, and resets no count, so it can
 * lock a user whom all other nodes accept (docs/openbao.md#lockout).
 */

import type { Micros } from '@fourtwelve/protocol'
import type { Content } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { ActiveCall } from '../messages/active-call.ts'
import type { Outcome } from '../messages/outcome.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import type { LoginAlias } from '../records/entity.ts'
import { readFailures, resolveLockout, type LockedUser, type LoginFailures } from '../records/locked-user.ts'
import type { NodeState } from '../state/node-state.ts'
import { write, type Turn } from '../state/turn.ts'
import { lockedUserKey } from '../storage/keys.ts'

/** A node counts the failures of at most this many users, and forgets the user whose last failure is oldest. */
export const FAILURES_KEPT = 10_000

const keyOf = ({ mountAccessor, name }: LoginAlias): string => lockedUserKey(mountAccessor, name)

/**
 * With the lockout enabled, Vault reads the user's name before it calls the auth method, so a missing name gets another
 * error.
 */
export const isLockoutEnabled = ({ turn, mount }: Pick<RequestContext, 'turn' | 'mount'>): boolean =>
  turn.node.config.switches.user_lockout === 'on' && mount.lockout?.isDisabled !== true

/** Whether a user is locked, as far as this node knows. The mount's present settings decide, also for an older lock. */
export function isLocked(context: RequestContext, name: string): boolean {
  if (!isLockoutEnabled(context)) return false
  const { node, now } = context.turn
  const { threshold, duration } = resolveLockout(context.mount)
  const locks = ({ count, last }: LoginFailures): boolean => count >= threshold && now < last + duration
  const key = lockedUserKey(context.mount.accessor, name)
  const [own, stored] = [node.loginFailures.get(key), node.store.get<LockedUser>(key)]
  return (own !== undefined && locks(own)) || (stored !== undefined && locks(readFailures(stored)))
}

/** Counts a failed login. At the mount's threshold, the outcome also asks the active node to lock the user. */
export function failedLogin(context: RequestContext, name: string, response: Content): Outcome {
  if (!isLockoutEnabled(context)) return response
  const { turn, mount } = context
  const { threshold, counterReset } = resolveLockout(mount)
  const user = { mountAccessor: mount.accessor, name }
  const failures = countFailure(turn.node, user, turn.now, counterReset)
  if (failures.count < threshold) return response
  return { kind: 'call-active', call: { kind: 'lock-user', user, failures }, content: response }
}

export function countFailure(
  { loginFailures }: NodeState,
  user: LoginAlias,
  now: Micros,
  counterReset: Micros,
): LoginFailures {
  const key = keyOf(user)
  const before = loginFailures.get(key)
  const failures = { count: before === undefined || now > before.last + counterReset ? 1 : before.count + 1, last: now }
  // Deleting the key first keeps the map in the order of the last failures.
  loginFailures.delete(key)
  loginFailures.set(key, failures)
  const oldest = loginFailures.size > FAILURES_KEPT ? loginFailures.keys().next().value : undefined
  if (oldest !== undefined) loginFailures.delete(oldest)
  return failures
}

/** Stores a lock on the active node. `failures` is the count of the node that asked for the lock. */
export function lockUser(
  turn: Turn,
  request: RequestId,
  { user, failures }: Extract<ActiveCall, { readonly kind: 'lock-user' }>,
): void {
  write(turn, request, keyOf(user), failures)
}
