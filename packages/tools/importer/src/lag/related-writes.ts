/** Finds the write that a standby may have lacked when it refused a request. */

import { countLeading } from '@fourtwelve/protocol'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { listDeciding, listNeeded, listWritten, type Subject } from './write-subjects.ts'

export interface RelatedWrite {
  readonly row: number
  readonly subject: Subject
  /** The time from the write's response to the refused request, in milliseconds. */
  readonly age: number
  /** Whether it is unlikely to be a coincidence that the request followed the write. See `CLOSE`. */
  readonly isClose: boolean
}

/**
 * The longest time after a write, in milliseconds, for which a refusal can be related to it. After that, lag is an
 * unlikely cause.
 */
export const LAG_MAX = 600_000
/**
 * Defines when a request follows a write too closely to be a coincidence. Within `time` milliseconds, a write of the
 * exact token, path or name that the request needs is close, unless the request repeats that write's operation. Within
 * `timeMax` milliseconds, any related write is close if such writes are rare: at most `shareMax` of the log's duration
 * may lie equally soon after one.
 */
export const CLOSE = { time: 2_000, timeMax: 10_000, shareMax: 0.33 }

/** Whether a write only issued an earlier lease for the same path, which the request for the next one does not need. */
const isEarlierLease = (write: LoggedRequest, request: LoggedRequest): boolean =>
  write.operation.action === 'lease' && write.path === request.path

export class RelatedWrites {
  readonly #log: RequestLog
  readonly #logTime: number
  /**
   * Maps each token, path, name or mount that a refused request needs to the rows of the writes that change it, sorted
   * by time.
   */
  readonly #writes = new Map<Subject, number[]>()

  /** Indexes the writes that the `refused` rows may depend on. `rows` are all requests, and must be sorted by time. */
  constructor(log: RequestLog, rows: Uint32Array, refused: readonly number[]) {
    this.#log = log
    this.#logTime = Math.max(1, log.at(rows.at(-1) ?? 0).ended - log.at(rows[0] ?? 0).began)
    for (const row of refused) {
      const request = log.at(row)
      for (const subject of [...listNeeded(log, request), ...listDeciding(log, request)]) this.#writes.set(subject, [])
    }
    for (const row of refused.length === 0 ? [] : rows)
      for (const subject of listWritten(log, log.at(row))) this.#writes.get(subject)?.push(row)
  }

  /**
   * Returns a write that the request may depend on, or null if there is none in the LAG_MAX milliseconds before it. A
   * write with `isClose` is preferred, and among equals, the latest.
   */
  find(request: LoggedRequest): RelatedWrite | null {
    const found = listNeeded(this.#log, request).flatMap((subject): RelatedWrite[] => {
      const { before, total } = this.findAround(subject, request.began)
      if (before === null || isEarlierLease(before, request)) return []
      const age = Math.max(0, request.began - before.ended)
      if (age > LAG_MAX) return []
      // If the node knew the token, its login is related but never close. A standby may still lack the groups that the
      // login wrote, but every request of a short job comes soon after its login, so the timing proves nothing.
      if (subject === request.token && this.#log.detailsAt(request.row).isTokenKnown)
        return [{ row: before.row, subject, age, isClose: false }]
      const isRare = age <= CLOSE.timeMax && age * total <= CLOSE.shareMax * this.#logTime
      // A write just before the request, to the same path or name, counts as a likely cause even if such writes are
      // frequent. For example, a rotation explains a failed decryption even if the key is rotated all the time.
      const isJustChanged = typeof subject === 'number' && before.operation !== request.operation && age <= CLOSE.time
      return [{ row: before.row, subject, age, isClose: isRare || isJustChanged }]
    })
    return found.toSorted((a, b) => Number(b.isClose) - Number(a.isClose) || a.age - b.age)[0] ?? null
  }

  /** Returns the latest write of each token, path, name or mount that a refused request may depend on. */
  list(request: LoggedRequest): readonly LoggedRequest[] {
    return listNeeded(this.#log, request)
      .flatMap((subject) => this.findAround(subject, request.began).before ?? [])
      .filter((write) => !isEarlierLease(write, request))
  }

  /** Returns whether a request came within `lag` milliseconds of a write of one of the subjects. */
  follows(request: LoggedRequest, subjects: readonly Subject[], lag: number): boolean {
    return subjects.some((subject) => {
      const { before } = this.findAround(subject, request.began)
      return before !== null && request.began - before.ended <= lag && !isEarlierLease(before, request)
    })
  }

  /** Whether the token, path or mount that a write changed was written again before `time`. */
  isRepeated({ row, subject }: RelatedWrite, time: number): boolean {
    return this.findAround(subject, time).before?.row !== row
  }

  /** Returns the share of the log's duration that lies within `lag` milliseconds of a write of the subject. */
  shareAfter(subject: Subject, lag: number): number {
    return ((this.#writes.get(subject)?.length ?? 0) * lag) / this.#logTime
  }

  /** Returns the writes of a subject that began just before and just after `time`, and the number of all its writes. */
  findAround(
    subject: Subject,
    time: number,
  ): { before: LoggedRequest | null; after: LoggedRequest | null; total: number } {
    const rows = this.#writes.get(subject) ?? []
    // Search slightly before `time`, so that a retry that is itself a write is not found as the write before it.
    const next = countLeading(rows, (row) => this.#log.at(row).began <= time - 1e-3)
    const read = (row: number | undefined): LoggedRequest | null => (row === undefined ? null : this.#log.at(row))
    return { before: read(rows[next - 1]), after: read(rows[next]), total: rows.length }
  }
}
