/**
 * Finds the reads that must be simulated with a token that every standby already has. This applies only to OpenBao with
 * a lag that `probe` has measured.
 *
 * Suppose that a job logs in, writes a secret and reads it back. A real standby that has acknowledged the write already
 * knows the job's token, so it answers the read itself, possibly with a stale value. A simulated standby gets the token
 * as late as the write, so it would forward the read and hide the stale value. Replacing the token avoids that, but
 * overstates the stale reads of a standby that is too slow to be in the quorum.
 */

import type { Client } from '../jobs/clients.ts'
import { findLogin } from '../jobs/job.ts'
import { countStale } from '../reads/observed.ts'

/**
 * If a client has at least this many logged reads and none was stale, its reads keep the job's own token, because the
 * standbys may really have forwarded them.
 */
const FRESH_READS_MIN = 20

/**
 * Whether the step at index `at` uses a token that the job created to read something that was written after the token
 * was created. `isHanded` says that the write came from another job. The result is always false for a cubbyhole, and
 * for a client with at least FRESH_READS_MIN logged reads of which none was stale.
 */
export function readsAfterToken({ kind: { steps, wait }, observed }: Client, at: number, isHanded: boolean): boolean {
  const step = steps[at]
  if (step === undefined || step.operation.engine === 'cubbyhole') return false
  if (observed.reads >= FRESH_READS_MIN && countStale(observed) === 0) return false
  const children = steps.flatMap(({ operation }, nth) => (operation.action.endsWith('child') ? nth : []))
  const made = step.token === 0 ? (findLogin(steps) === null ? undefined : 0) : children[step.token - 1]
  const written = step.readsBack ?? (isHanded ? wait?.at : undefined)
  return made !== undefined && written !== undefined && made < written
}
