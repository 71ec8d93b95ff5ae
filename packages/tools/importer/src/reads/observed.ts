/**
 * Uses the version numbers in an audit log to find the reads of KV version 2 that were stale. Invariant: a read is
 * stale only with respect to a write that was answered before the read began.
 */

import { isDeletion, isVersionedData } from '../log/operation.ts'
import type { LoggedRequest } from '../log/request-log.ts'
import { LATEST, NOTHING_FOUND, showsInVersion } from '../log/versions.ts'
import { findFirst, type WriteIndex } from './write-index.ts'

export interface Observed {
  /**
   * The number of KV version 2 reads whose result the log shows. If it is 0, the log cannot show whether any read was
   * stale.
   */
  readonly reads: number
  /** The number of reads that returned a version that had already been replaced or deleted. */
  readonly oldReads: number
  /** The number of reads that got a 404 although the secret had already been written. */
  readonly missingReads: number
  /** The number of old and missing reads that lacked only a write of their own program. */
  readonly afterOwnWrite: number
}

export const NOT_OBSERVED: Observed = { reads: 0, oldReads: 0, missingReads: 0, afterOwnWrite: 0 }
const FRESH: Observed = { ...NOT_OBSERVED, reads: 1 }
const OLD: Observed = { ...FRESH, oldReads: 1 }
const MISSING: Observed = { ...FRESH, missingReads: 1 }

/**
 * The longest time, in milliseconds, for which a 404 after a write or a secret that is still returned after its
 * deletion counts as a stale read. After that, a change that is missing from the log is a more likely cause than lag.
 * The limit does not apply to a read that returns an older version.
 */
const MISSING_TIME_MAX = 600_000
/**
 * Some changes, such as a write of metadata, keep a secret's version. For this many milliseconds after such a change,
 * or for the worst lag if that is longer, a read may be stale although it returns the latest version.
 */
const UNPROVEN_TIME_MIN = 10_000

export const addObserved = (a: Observed, b: Observed): Observed =>
  b.reads === 0
    ? a
    : {
        reads: a.reads + b.reads,
        oldReads: a.oldReads + b.oldReads,
        missingReads: a.missingReads + b.missingReads,
        afterOwnWrite: a.afterOwnWrite + b.afterOwnWrite,
      }

export const countStale = ({ oldReads, missingReads }: Observed): number => oldReads + missingReads

export function observeRead(read: LoggedRequest, writes: WriteIndex, measuredLag: number): Observed {
  const observed = judgeRead(read, writes, measuredLag)
  return read.followsOwnWrite ? { ...observed, afterOwnWrite: countStale(observed) } : observed
}

function judgeRead(read: LoggedRequest, writes: WriteIndex, measuredLag: number): Observed {
  if (read.operation.action !== 'read' || !isVersionedData(read.operation)) return NOT_OBSERVED
  const [change] = writes.listBefore(read)
  // A 404 is checked first, because the 404 for a deleted version has no version number.
  if (read.refusal === 'not found') {
    if (read.blame === 'lag') return MISSING
    if (change !== undefined && isDeletion(change.operation)) return FRESH
  }
  const observed = judgeVersion(read, writes)
  const isUnproven =
    change !== undefined &&
    !showsInVersion(change) &&
    read.began - change.ended <= Math.max(UNPROVEN_TIME_MIN, measuredLag)
  return observed === FRESH && isUnproven ? NOT_OBSERVED : observed
}

function judgeVersion(read: LoggedRequest, writes: WriteIndex): Observed {
  const { version, wantedVersion } = read
  if (Number.isNaN(version)) return NOT_OBSERVED
  if (version > 0 && wantedVersion === LATEST && isDeleted(read, writes)) return OLD
  const last = findFirst(writes.listBefore(read), (write) => write.version > 0)
  // Without an earlier write, an empty response is not counted, because the log may have been stripped of its data.
  if (last === null) return version === NOTHING_FOUND ? NOT_OBSERVED : FRESH
  const { newest, deletions } = surveyWrites(read, last, writes)
  // Deleting the metadata resets a secret to version 1, so a lower version or a 404 is not stale.
  if (deletions.some((deletion) => deletion.operation.key.startsWith('metadata/'))) return FRESH
  if (version !== NOTHING_FOUND) return wantedVersion === LATEST && version < newest ? OLD : FRESH
  if (Number.isNaN(wantedVersion) || read.began - last.ended > MISSING_TIME_MAX) return NOT_OBSERVED
  // A 404 is stale only for a version that must exist. An earlier version may have been pruned, and a later one has not
  // been written yet.
  const isDue = wantedVersion === LATEST || (wantedVersion >= last.version && wantedVersion <= newest)
  return isDue && deletions.length === 0 ? MISSING : FRESH
}

/**
 * Whether the last change before a read was a DELETE of the secret, at most MISSING_TIME_MAX milliseconds earlier, and
 * no concurrent write can have restored the secret.
 */
function isDeleted(read: LoggedRequest, writes: WriteIndex): boolean {
  const [deletion, before] = writes.listBefore(read)
  if (deletion?.operation.action !== 'delete' || read.began - deletion.ended > MISSING_TIME_MAX) return false
  const overlaps = (write: LoggedRequest): boolean => write.began <= read.ended && !isDeletion(write.operation)
  return (before === undefined || before.ended < deletion.began) && findFirst(writes.listAfter(read), overlaps) === null
}

/**
 * Returns the newest version that was confirmed before the read, and the deletions that may have happened between the
 * start of the `last` write and the end of the read. Concurrent writes may have been applied in any order.
 */
function surveyWrites(
  read: LoggedRequest,
  last: LoggedRequest,
  writes: WriteIndex,
): { readonly newest: number; readonly deletions: readonly LoggedRequest[] } {
  let newest = last.version
  const deletions: LoggedRequest[] = []
  for (const write of writes.listBefore(read)) {
    if (write.ended < last.began) break
    if (write.version > newest) newest = write.version
    if (isDeletion(write.operation)) deletions.push(write)
  }
  for (const write of writes.listAfter(read)) {
    if (write.began > read.ended + OVERTAKING_TIME_MAX) break
    if (write.began <= read.ended && isDeletion(write.operation)) deletions.push(write)
  }
  return { newest, deletions }
}

/**
 * The longest time by which a write is assumed to overtake another, in milliseconds. A write that begins more than this
 * after another is also answered after it, so the search for concurrent writes can stop there.
 */
const OVERTAKING_TIME_MAX = 1_000
