/**
 * Stores the requests of audit logs as rows of numbers, so that large files in any order fit in memory. Invariant: a
 * token is stored only as a number, from which the HMAC in the log cannot be restored.
 */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import { findAttempts, type Call } from './attempts.ts'
import { digest } from './digest.ts'
import { findDoubtful } from './doubtful-matches.ts'
import { LogSources } from './log-sources.ts'
import type { LagBlame, LoggedRequest, RequestDetails } from './logged-request.ts'
import { FAILURES, OUTCOME, type Failure } from './outcome.ts'
import { COLUMN, RowCodec, WIDTH } from './row-codec.ts'

export { NO_TOKEN } from './digest.ts'
export type { LoggedRequest }

/**
 * The most requests that are kept in memory. When a log reaches this limit, the later half of its requests is dropped.
 * Cutting by time, instead of sampling, keeps the remaining jobs complete.
 */
export const REQUESTS_MAX = 1_500_000

/** Lists the rows of the log, sorted by time, for the search for lag errors. */
export interface History {
  /** Lists every row of the log, including those that a standby logged for a request that it then forwarded. */
  readonly all: Uint32Array
  /** Lists one row for each request, leaving out the rows that standbys logged for requests that they forwarded. */
  readonly answered: Uint32Array
  /** Maps the row that a standby logged for a forwarded request to the active node's row for the same request. */
  readonly twins: ReadonlyMap<number, number>
  /**
   * Lists the rows in which a standby logged an error, and for which the log cannot show whether the standby forwarded
   * the request, or the client got the error and retried.
   */
  readonly doubtful: ReadonlySet<number>
}

export interface Settled {
  /** The rows of the requests that did not fail, sorted by time. */
  readonly rows: Uint32Array
  /**
   * The rows of the requests that failed, sorted by time. A read that found nothing does not count as failed, and is in
   * `rows`.
   */
  readonly failedRows: Uint32Array
  readonly failures: Readonly<Partial<Record<Failure, number>>>
  readonly history: History
  /** The number of forwarded requests that both a standby and the active node logged. Each counts as one request. */
  readonly forwarded: number
  /**
   * The number of requests that a standby logged as forwarded, but for which the logs have no record of the active
   * node.
   */
  readonly forwardedAway: number
  /** The number of files, or of hosts within files, that have entries. The rotated files of a log count once. */
  readonly sources: number
}

export class RequestLog {
  /**
   * Whether other input files suggest that standbys have answered nothing, which explains a log without their entries.
   */
  hasIdleStandbys = false
  readonly #rowsMax: number
  /**
   * The cells of all rows. The array is allocated at full size, which is cheap because the operating system provides
   * memory pages only when they are written to.
   */
  readonly #cells: Float64Array
  /**
   * A hash table from the ID of a request to its row number plus 1, with 0 for an empty slot. A Map would take five
   * times the memory.
   */
  readonly #rowsById: Int32Array
  readonly #codec: RowCodec
  readonly #lagRows = new Map<number, LagBlame>()
  /** Has a 1 for each row whose request follows a write of its own program. */
  readonly #afterOwnWrite: Uint8Array
  readonly #sources = new LogSources()
  #rows = 0
  #cutOff = Infinity

  constructor(rowsMax: number = REQUESTS_MAX) {
    this.#rowsMax = rowsMax
    this.#cells = new Float64Array(rowsMax * WIDTH)
    this.#afterOwnWrite = new Uint8Array(rowsMax)
    this.#codec = new RowCodec(this.#cells)
    this.#rowsById = new Int32Array(2 * rowsMax)
  }

  get shareWithoutUserAgent(): number {
    return this.#codec.shareWithoutUserAgent
  }

  get isCutOff(): boolean {
    return this.#cutOff !== Infinity
  }

  /**
   * Adds an audit entry to the log. Returns false if the entry has no valid time. `node` identifies the node that wrote
   * the entry, and must be the same for all entries of one file or host.
   */
  add(entry: JsonObject, node: number = 0): boolean {
    const time = parseTime(asText(entry['time']))
    if (Number.isNaN(time)) return false
    this.#sources.add(node, time)
    const request = asObject(entry['request'])
    if (request['path'] === 'sys/audit/test') return true
    if (this.#rows === this.#rowsMax) this.#dropLaterHalf()
    if (time >= this.#cutOff) return true
    const id = digest(asText(request['id']) || `${time} ${asText(request['path'])}`)
    const slot = this.#findSlot(id)
    const isNew = this.#rowsById[slot] === 0
    if (isNew) this.#rowsById[slot] = ++this.#rows
    const row = (this.#rowsById[slot] ?? 0) - 1
    const began = isNew ? time : Math.min(time, this.#cell(row, COLUMN.began))
    const ended = isNew ? time : Math.max(time, this.#cell(row, COLUMN.ended))
    // The active node sets these two fields when it executes a forwarded request.
    const isMarked = entry['forwarded'] === true || asText(entry['forwarded_from']) !== ''
    const isForwarded = isMarked || (!isNew && this.#cell(row, COLUMN.isForwarded) === 1)
    this.#cells.set([id, began, ended, Number(isForwarded)], row * WIDTH)
    if (isNew) this.#cells[row * WIDTH + COLUMN.node] = node
    if (isNew || (entry['type'] === 'response' && this.#codec.outcomeOf(row) !== OUTCOME.succeeded))
      this.#cells.set(this.#codec.encode(entry), row * WIDTH + COLUMN.token)
    return true
  }

  /**
   * Merges the standby's and the active node's row of each forwarded request, and returns the rows sorted by time. Call
   * this method once, after the last entry was added.
   */
  settle(): Settled {
    const all = Uint32Array.from({ length: this.#rows }, (_, row) => row)
    const byTime = (a: number, b: number): number => this.#cell(a, COLUMN.began) - this.#cell(b, COLUMN.began)
    const attempts = new Uint8Array(all.length)
    const byCall = all.toSorted((a, b) => this.#cell(a, COLUMN.call) - this.#cell(b, COLUMN.call) || byTime(a, b))
    const twins = findAttempts(byCall, (row) => this.#readCall(row))
    const doubtful = findDoubtful(this, twins, all)
    for (const [attempt, twin] of twins) {
      if (doubtful.has(attempt)) this.#codec.copyCaller(twin, attempt)
      attempts[attempt] = 1
      const began = Math.min(this.#cell(attempt, COLUMN.began), this.#cell(twin, COLUMN.began))
      this.#cells[twin * WIDTH + COLUMN.began] = began
      this.#cells[twin * WIDTH + COLUMN.isForwarded] = 1
    }
    const failures: Partial<Record<Failure, number>> = {}
    let [forwarded, forwardedAway] = [0, 0]
    for (const row of all) {
      const outcome = this.#codec.outcomeOf(row)
      const failure = outcome === OUTCOME.failedOrForwarded ? 'other' : FAILURES[outcome - OUTCOME.failed]
      if (attempts[row] === 1) forwarded += 1
      else if (outcome === OUTCOME.forwarded) forwardedAway += 1
      else if (failure !== undefined) failures[failure] = (failures[failure] ?? 0) + 1
    }
    const inOrder = all.toSorted(byTime)
    const answered = inOrder.filter((row) => attempts[row] === 0 && this.#codec.outcomeOf(row) !== OUTCOME.forwarded)
    const rows = answered.filter((row) => this.#codec.outcomeOf(row) <= OUTCOME.succeeded)
    const failedRows = answered.filter((row) => this.#codec.outcomeOf(row) > OUTCOME.succeeded)
    this.#restoreCallers(rows, failedRows)
    return {
      rows,
      failedRows,
      failures,
      history: { all: inOrder, answered, twins, doubtful },
      forwarded,
      forwardedAway,
      sources: this.#sources.countNodes(),
    }
  }

  /**
   * Fills in the role of each request that was refused for a bad login or an unknown token, because the log names no
   * role for such a request. The role is copied from a successful request with the same token or credentials, if the
   * log has one. A public path, such as a CA certificate, accepts an unknown token, so its reads get a role, too.
   */
  #restoreCallers(rows: Uint32Array, failedRows: Uint32Array): void {
    const credentialOf = (row: number): number => this.#cell(row, COLUMN.token) || this.#cell(row, COLUMN.call)
    const hasUnknownToken = (row: number): boolean =>
      this.#cell(row, COLUMN.token) !== 0 &&
      !this.detailsAt(row).isTokenKnown &&
      this.at(row).operation.action === 'read'
    const nameless = [
      ...failedRows.filter((row) => this.at(row).policies.length === 0),
      ...rows.filter(hasUnknownToken),
    ]
    const wanted = new Set(Array.from(nameless, credentialOf))
    const named = new Map<number, number>()
    for (const row of wanted.size === 0 ? [] : rows)
      for (const column of [COLUMN.issued, COLUMN.wrapping, COLUMN.token, COLUMN.call]) {
        const credential = this.#cell(row, column)
        if (wanted.delete(credential)) named.set(credential, row)
      }
    for (const row of nameless) {
      const other = named.get(credentialOf(row))
      if (other !== undefined) this.#codec.copyCaller(other, row)
    }
  }

  #readCall(row: number): Call {
    const { call, body, node, port, outcome } = this.detailsAt(row)
    const [began, ended] = [this.#cell(row, COLUMN.began), this.#cell(row, COLUMN.ended)]
    const isMarked = this.#cell(row, COLUMN.isForwarded) === 1
    return { row, call, body, node, port, outcome, began, ended, issued: this.#cell(row, COLUMN.issued), isMarked }
  }

  at(row: number): LoggedRequest {
    return this.#codec.decode(row, this.#lagRows.get(row), this.#afterOwnWrite[row] === 1)
  }

  detailsAt(row: number): RequestDetails {
    return this.#codec.decodeDetails(row)
  }

  blameOnLag(row: number, blame: LagBlame): void {
    this.#lagRows.set(row, blame)
  }

  markAfterOwnWrite(row: number): void {
    this.#afterOwnWrite[row] = 1
  }

  #cell(row: number, column: number): number {
    return this.#cells[row * WIDTH + column] ?? 0
  }

  #findSlot(id: number): number {
    const table = this.#rowsById
    for (let slot = id % table.length; ; slot = (slot + 1) % table.length) {
      const row = (table[slot] ?? 0) - 1
      if (row < 0 || this.#cell(row, COLUMN.id) === id) return slot
    }
  }

  #dropLaterHalf(): void {
    const rows = this.#rows
    const times = Float64Array.from({ length: rows }, (_, row) => this.#cell(row, COLUMN.began))
    this.#cutOff = times.toSorted()[rows >> 1] ?? 0
    this.#rowsById.fill(0)
    this.#rows = 0
    for (let row = 0; row < rows; row += 1) {
      if (this.#cell(row, COLUMN.began) >= this.#cutOff) continue
      const slot = this.#findSlot(this.#cell(row, COLUMN.id))
      this.#cells.copyWithin(this.#rows * WIDTH, row * WIDTH, (row + 1) * WIDTH)
      this.#rowsById[slot] = ++this.#rows
    }
  }
}

/**
 * Parses a timestamp to milliseconds since 1970, with a fraction. `Date.parse` alone drops the microseconds, which are
 * needed to order the requests of a fast client.
 */
function parseTime(text: string): number {
  return Date.parse(text) + Number(`0.${/\.\d{3}(\d+)/.exec(text)?.[1] ?? 0}`)
}
