/** Failed logins, and the lock that they lead to (docs/vault/auth.md#user-lockout). */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import type { LockoutSettings, Mount } from '../mounts/mount.ts'

/** How many logins of a user have failed since the count was reset, and when the last one failed. */
export interface LoginFailures {
  readonly count: number
  readonly last: Micros
}

/** Stored at `lockedUserKey`, until an unlock or the next lock. Data formats 2 and 3 have only the end of a lock. */
export type LockedUser = LoginFailures | { readonly until: Micros }

const DEFAULTS: LockoutSettings = {
  threshold: 5,
  duration: seconds(900),
  counterReset: seconds(900),
  isDisabled: false,
}

export const readFailures = (lock: LockedUser): LoginFailures =>
  'until' in lock ? { count: DEFAULTS.threshold, last: micros(lock.until - DEFAULTS.duration) } : lock

export const resolveLockout = ({ lockout = DEFAULTS }: Pick<Mount, 'lockout'>): LockoutSettings => ({
  threshold: lockout.threshold || DEFAULTS.threshold,
  duration: lockout.duration || DEFAULTS.duration,
  counterReset: lockout.counterReset || DEFAULTS.counterReset,
  isDisabled: lockout.isDisabled,
})
