/**
 * Matches the two audit records of a forwarded request. The standby logs the request with an error or without a
 * response, and this record is called the attempt. The active node then logs the same request under another ID, and
 * that record is called the twin.
 */

import { OUTCOME } from './outcome.ts'

export interface Call {
  readonly row: number
  /**
   * A hash of the sender, the path, and whether the request is a read. The two records of a forwarded request share it.
   */
  readonly call: number
  /** A hash of the request's body. */
  readonly body: number
  readonly node: number
  /**
   * The client's TCP port, or 0 if the log lacks it. The standby and the active node log the same port for a request.
   */
  readonly port: number
  readonly began: number
  readonly ended: number
  /** A hash of the token that the response issued, or 0 if it issued none. */
  readonly issued: number
  readonly outcome: number
  /** Whether the audit entry has `forwarded` or `forwarded_from`, which the active node sets on a forwarded request. */
  readonly isMarked: boolean
}

/**
 * The longest time between the standby's and the active node's record of one forwarded request, in milliseconds.
 * `usual` is the normal limit, because a later record may be a Go client's retry. `max` applies if the standby
 * certainly forwarded the request, or if both records have the same port and body. It allows for an active node that
 * stalls.
 */
const FORWARDING_TIME = { usual: 1_000, max: 10_000 }
/**
 * The factor by which an earlier record of the active node must be closer in time than a later one to be chosen as the
 * match for a standby's record. The active node's record comes first only if the clocks of the nodes differ.
 */
const SKEW_WEIGHT = 4
/**
 * The most records that are searched in each direction for the active node's record of a forwarded request. This limits
 * how many equal requests can be in flight at once and still be matched.
 */
const TWINS_MAX = 256

const mayBeAttempt = ({ outcome, isMarked }: Call): boolean =>
  outcome === OUTCOME.forwarded ||
  (!isMarked && (outcome === OUTCOME.unanswered || outcome === OUTCOME.failedOrForwarded))

/**
 * Whether a failed request may in fact have been forwarded. An OpenBao standby may log any error, such as
 * `invalid request`, for a request that it then forwards.
 */
const mayHideForwarding = ({ outcome, isMarked, port }: Call): boolean =>
  outcome >= OUTCOME.failedOrForwarded && !isMarked && port !== 0

function isTwin(attempt: Call, other: Call, isLater: boolean): boolean {
  if (attempt.outcome < OUTCOME.failedOrForwarded) return !mayBeAttempt(other)
  // Both records of a forwarded request have the same port and body. A retry on another node has another port, and a
  // request of another job has another body.
  if (other.body !== attempt.body || other.port !== attempt.port) return false
  if (mayBeAttempt(attempt) && !mayBeAttempt(other)) return true
  return mayHideForwarding(attempt) && other.node !== attempt.node && (isLater || other.outcome === OUTCOME.succeeded)
}

/**
 * Finds the forwarded requests that were logged twice, and returns a map from the standby's row to the active node's
 * row for the same request. `rows` must be sorted by their `call` hash, and then by time.
 */
export function findAttempts(rows: Uint32Array, read: (row: number) => Call): ReadonlyMap<number, number> {
  const twins = new Map<number, number>()
  const joined = new Uint8Array(rows.length)
  const findTwin = (
    at: number,
    attempt: Call,
    step: number,
    limit: number,
    isWanted: (other: Call) => boolean = () => true,
  ): { row: number; time: number } | null => {
    for (let nth = 1; nth <= TWINS_MAX; nth += 1) {
      const row = rows[at + step * nth]
      if (row === undefined) break
      const other = read(row)
      const time = Math.abs(other.began - attempt.ended)
      if (other.call !== attempt.call || time >= limit) break
      if (joined[row] === 0 && isTwin(attempt, other, step > 0) && isWanted(other)) return { row, time }
    }
    return null
  }
  const unmatched: number[] = []
  let twinsInOneFile = 0
  const issuers = new Map<number, number>()
  for (const [at, row] of rows.entries()) {
    const own = read(row)
    // Two overlapping records that issue the same token are one request. In logs written by fourtwelve 1.1, a standby
    // also logs the response that it passes on.
    const first = issuers.get(own.issued)
    if (first !== undefined && own.began <= read(first).ended) twins.set(row, first)
    else if (own.issued !== 0) issuers.set(own.issued, row)
    if (!mayBeAttempt(own) && !mayHideForwarding(own)) continue
    const { usual, max } = FORWARDING_TIME
    const before = findTwin(at, own, -1, usual)
    const after = findTwin(at, own, 1, own.outcome === OUTCOME.forwarded ? max : usual)
    const twin = before !== null && (after === null || SKEW_WEIGHT * before.time < after.time) ? before : after
    if (twin === null) {
      unmatched.push(at)
      continue
    }
    twins.set(row, twin.row)
    joined[twin.row] = 1
    if (read(twin.row).node === own.node) twinsInOneFile += 1
  }
  // Slow forwards are matched last, so that a real error cannot take the twin of its own retry. A later record of the
  // same node is a retry on the same connection, unless the file mixes the records of several nodes.
  const isMixed = twinsInOneFile > twins.size / 2
  for (const at of unmatched) {
    const own = read(rows[at] ?? 0)
    if (own.port === 0 || joined[own.row] === 1) continue
    const isSameRequest = ({ row, port, body, node }: Call): boolean =>
      port === own.port && body === own.body && (isMixed || node !== own.node) && !twins.has(row)
    const twin = findTwin(at, own, 1, FORWARDING_TIME.max, isSameRequest)
    if (twin === null) continue
    twins.set(own.row, twin.row)
    joined[twin.row] = 1
  }
  return twins
}
