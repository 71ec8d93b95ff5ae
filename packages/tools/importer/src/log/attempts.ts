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

/**
 * Both records of a forwarded request have the same port and body. A retry on another node has another port, and a
 * request of another job has another body.
 */
const isSameRequest = (a: Call, b: Call): boolean => a.port === b.port && a.body === b.body

const hasOtherPort = (a: Call, b: Call): boolean => a.port !== 0 && b.port !== 0 && a.port !== b.port

type TwinTest = (attempt: Call, other: Call, isLater: boolean) => boolean

const isTwin: TwinTest = (attempt, other, isLater) => {
  // A record without a response may be a request that was still running when the log was copied.
  if (attempt.outcome === OUTCOME.unanswered && !other.isMarked && hasOtherPort(attempt, other)) return false
  if (attempt.outcome < OUTCOME.failedOrForwarded) return !mayBeAttempt(other)
  if (!isSameRequest(attempt, other)) return false
  if (mayBeAttempt(attempt) && !mayBeAttempt(other)) return true
  return mayHideForwarding(attempt) && other.node !== attempt.node && (isLater || other.outcome === OUTCOME.succeeded)
}

/**
 * Also requires the same port and body. An earlier error in the same file does not match, because the standby's record
 * may be the retry after that error.
 */
const isExactTwin: TwinTest = (attempt, other, isLater) =>
  isSameRequest(attempt, other) &&
  isTwin(attempt, other, isLater) &&
  (isLater || other.node !== attempt.node || other.outcome === OUTCOME.succeeded)

/**
 * Whether a standby logged another error for an equal request on the same connection. The next twin then belongs to
 * that later record, because a client sends its retry or its next job only after it has got a response.
 */
const isRepeatedError = (attempt: Call, later: Call): boolean =>
  mayHideForwarding(attempt) && mayHideForwarding(later) && later.node === attempt.node && isSameRequest(attempt, later)

/** Matches records pass by pass. A record that one pass has matched is not available to a later pass. */
class Matcher {
  /** Maps the standby's row to the active node's row for the same request. */
  readonly twins = new Map<number, number>()
  readonly #rows: Uint32Array
  readonly #read: (row: number) => Call
  readonly #isMatched: Uint8Array
  #twinsInOneFile = 0

  constructor(rows: Uint32Array, read: (row: number) => Call) {
    this.#rows = rows
    this.#read = read
    this.#isMatched = new Uint8Array(rows.length)
  }

  /** Whether most matches so far lie within one file, which then has the records of several nodes. */
  get isMixed(): boolean {
    return this.#twinsInOneFile > this.twins.size / 2
  }

  /** Looks for the twin of each unmatched record at these positions of `rows`, up to `limit` milliseconds later. */
  match(positions: readonly number[], limit: number, matches: TwinTest): void {
    for (const at of positions) {
      const own = this.#read(this.#rows[at] ?? 0)
      if (this.#isMatched[own.row] === 1) continue
      const before = this.#findTwin(at, own, -1, FORWARDING_TIME.usual, matches)
      const after = this.#findTwin(at, own, 1, limit, matches)
      const twin = before !== null && (after === null || SKEW_WEIGHT * before.time < after.time) ? before : after
      if (twin === null) continue
      this.twins.set(own.row, twin.row)
      this.#isMatched[own.row] = this.#isMatched[twin.row] = 1
      if (this.#read(twin.row).node === own.node) this.#twinsInOneFile += 1
    }
  }

  #findTwin(
    at: number,
    attempt: Call,
    step: number,
    limit: number,
    matches: TwinTest,
  ): { row: number; time: number } | null {
    let repeatsWithoutTwin = 0
    for (let nth = 1; nth <= TWINS_MAX; nth += 1) {
      const row = this.#rows[at + step * nth]
      if (row === undefined) break
      const other = this.#read(row)
      const time = Math.abs(other.began - attempt.ended)
      if (other.call !== attempt.call || time >= limit) break
      if (this.#isMatched[row] === 1) continue
      if (matches(attempt, other, step > 0)) {
        if (repeatsWithoutTwin === 0) return { row, time }
        repeatsWithoutTwin -= 1
      } else if (step > 0 && isRepeatedError(attempt, other)) repeatsWithoutTwin += 1
    }
    return null
  }
}

/**
 * Finds the forwarded requests that were logged twice, and returns a map from the standby's row to the active node's
 * row for the same request. `rows` must be sorted by their `call` hash, and then by time.
 */
export function findAttempts(rows: Uint32Array, read: (row: number) => Call): ReadonlyMap<number, number> {
  const matcher = new Matcher(rows, read)
  const { forwarded, unanswered, failed } = listPossibleAttempts(rows, read)
  matchSameTokens(rows, read, matcher.twins)
  // The surest matches come first. Otherwise, an error that reached the client could be matched with the active node's
  // record of the retry, or of the next job.
  matchExactFirst(matcher, forwarded, FORWARDING_TIME.max)
  matchExactFirst(matcher, unanswered, FORWARDING_TIME.usual)
  matcher.match(failed, FORWARDING_TIME.usual, isTwin)
  matchSlowTwins(matcher, [...unanswered, ...failed])
  dropChanceMatches(matcher.twins, read)
  return matcher.twins
}

/** Returns the positions in `rows` of the records that may be attempts, by how they ended. */
function listPossibleAttempts(
  rows: Uint32Array,
  read: (row: number) => Call,
): Readonly<Record<'forwarded' | 'unanswered' | 'failed', readonly number[]>> {
  const [forwarded, unanswered, failed]: [number[], number[], number[]] = [[], [], []]
  for (const [at, row] of rows.entries()) {
    const own = read(row)
    if (own.outcome === OUTCOME.forwarded) forwarded.push(at)
    else if (own.outcome === OUTCOME.unanswered && !own.isMarked) unanswered.push(at)
    else if (mayBeAttempt(own) || mayHideForwarding(own)) failed.push(at)
  }
  return { forwarded, unanswered, failed }
}

/**
 * Two overlapping records that issue the same token are one request. In logs written by fourtwelve 1.1, a standby also
 * logs the response that it passes on.
 */
function matchSameTokens(rows: Uint32Array, read: (row: number) => Call, twins: Map<number, number>): void {
  const issuers = new Map<number, number>()
  for (const row of rows) {
    const { issued, began } = read(row)
    const first = issuers.get(issued)
    if (first !== undefined && began <= read(first).ended) twins.set(row, first)
    else if (issued !== 0) issuers.set(issued, row)
  }
}

function matchExactFirst(matcher: Matcher, positions: readonly number[], limit: number): void {
  matcher.match(positions, limit, isExactTwin)
  matcher.match(positions, limit, isTwin)
}

/** Matches the requests that an active node logged late, because it stalled. */
function matchSlowTwins(matcher: Matcher, positions: readonly number[]): void {
  const { isMixed } = matcher
  // A later record of the same node is a retry on the same connection, unless the file mixes several nodes.
  const isSlowTwin: TwinTest = (own, other, isLater) =>
    isLater && own.port !== 0 && (isMixed || other.node !== own.node) && isExactTwin(own, other, isLater)
  matcher.match(positions, FORWARDING_TIME.max, isSlowTwin)
}

/**
 * A record also lacks its response if the log was copied during the request. Such a record shows forwarding only if its
 * twin has two of three signs: the twin comes later, has the same port and body, or is marked as forwarded.
 */
function showsForwarding(attempt: Call, twin: Call): boolean {
  if (attempt.outcome !== OUTCOME.unanswered) return true
  // If the clocks of the nodes differ, the twin may come later only in the file.
  const isLater = twin.began >= attempt.began || twin.row > attempt.row
  return [isLater, isSameRequest(attempt, twin), twin.isMarked].filter(Boolean).length >= 2
}

/**
 * Removes the matches within a file if none of them shows forwarding. Otherwise, one unfinished request would make the
 * active node's log look like the merged logs of all nodes.
 */
function dropChanceMatches(twins: Map<number, number>, read: (row: number) => Call): void {
  const mixedFiles = new Set<number>()
  const unproven: number[] = []
  for (const [row, twinRow] of twins) {
    const [attempt, twin] = [read(row), read(twinRow)]
    if (attempt.node !== twin.node) continue
    if (showsForwarding(attempt, twin)) mixedFiles.add(attempt.node)
    else unproven.push(row)
  }
  for (const row of unproven) if (!mixedFiles.has(read(row).node)) twins.delete(row)
}
