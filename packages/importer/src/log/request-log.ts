/**
 * Keeps the requests of audit logs as rows of numbers, so that files of any size and order fit in memory.
 * Invariant: of a token, only a number is kept, from which its hash cannot be restored.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { readCaller, type Caller } from './caller.ts'
import { asObject, asText, findStoredPath, readOperation, readSecretId, type Operation } from './operation.ts'
import { cleanName, cleanPath, hideIds } from './safe-text.ts'

/** When there are more, the later half of the time is dropped, so that the jobs that remain are whole. */
export const REQUESTS_MAX = 1_500_000
/** Further paths keep only their first part, and further roles count as one. */
const DISTINCT_MAX = 50_000

export const NO_TOKEN = 0

export interface LoggedRequest {
  /** In milliseconds since 1970. */
  readonly began: number
  readonly ended: number
  readonly token: number
  /** When that token was issued, in whole seconds. It is NaN if the log does not tell. */
  readonly tokenIssued: number
  /** The token in the response. */
  readonly issued: number
  /** The wrapping token in the response. */
  readonly wrapping: number
  /** It is the same for requests to the same path, and for a secret ID and the logins with it. */
  readonly path: number
  readonly operation: Operation
  readonly caller: Caller
}

const COLUMN = { id: 0, began: 1, ended: 2, token: 3, tokenIssued: 4, issued: 5, wrapping: 6, path: 7, facts: 8 }
const WIDTH = 9
/** The column `facts` holds an outcome and the numbers of an operation and a caller, as digits of this base. */
const BASE = 2 ** 20
const OUTCOME = { unanswered: 0, succeeded: 1, failed: 2, forwarded: 3 }
/** A standby logs this error for a request that it then forwards, and the active node logs the request again. */
const FORWARDING_ERROR = /readonly storage|please forward|read-only/

export class RequestLog {
  readonly #rowsMax: number
  /** The system provides its pages only when they are written to. */
  readonly #cells: Float64Array
  /** A hash table from the ID of a request to its row, plus 1. A Map would take five times the memory. */
  readonly #rowsById: Int32Array
  readonly #operations = new Numbering<Operation>()
  readonly #callers = new Numbering<Caller>()
  #rows = 0
  #cutOff = Infinity

  constructor(rowsMax: number = REQUESTS_MAX) {
    this.#rowsMax = rowsMax
    this.#cells = new Float64Array(rowsMax * WIDTH)
    this.#rowsById = new Int32Array(2 * rowsMax)
  }

  get isCutOff(): boolean {
    return this.#cutOff !== Infinity
  }

  /** Returns false for an entry without a time. */
  add(entry: JsonObject): boolean {
    const time = parseTime(asText(entry['time']))
    if (Number.isNaN(time)) return false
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
    this.#cells.set([id, began, ended], row * WIDTH)
    if (isNew || (entry['type'] === 'response' && this.#outcome(row) !== OUTCOME.succeeded))
      this.#cells.set(this.#describe(entry), row * WIDTH + COLUMN.token)
    return true
  }

  #describe(entry: JsonObject): readonly number[] {
    const [auth, response] = [asObject(entry['auth']), asObject(entry['response'])]
    const operation = readOperation(entry)
    const { action, namespace, engine, mount, key } = operation
    const caller = readCaller(entry, operation)
    const shortKey = this.#operations.size < DISTINCT_MAX ? key : key.replace(/\/.*|^[^/]*$/s, '/other')
    const operationAt = this.#operations.number(`${action} ${namespace} ${engine} ${mount} ${shortKey}`, () => ({
      action,
      namespace: cleanPath(namespace),
      engine: cleanName(engine),
      mount: cleanPath(mount) || 'other',
      key: hideIds(cleanPath(shortKey)),
    }))
    const kept = this.#callers.size < DISTINCT_MAX ? caller : { ...caller, role: 'other', ttl: 0 }
    const callerAt = this.#callers.number(`${kept.role} ${kept.isBatch} ${kept.ttl} ${kept.program}`, () => ({
      ...kept,
      role: cleanName(kept.role) || 'token',
    }))
    const isIssuing = action === 'login' || action.endsWith('child')
    return [
      // `request.client_token` is another hash than that in the response of the login.
      digestToken(asText(auth['client_token'])),
      Date.parse(asText(auth['token_issue_time'])),
      isIssuing ? digestToken(asText(asObject(response['auth'])['client_token'])) : NO_TOKEN,
      digestToken(asText(asObject(response['wrap_info'])['token'])),
      digest(readSecretId(entry, operation) || `${namespace} ${mount} ${findStoredPath(operation)}`),
      (readOutcome(entry) * BASE + operationAt) * BASE + callerAt,
    ]
  }

  /** Returns the rows of the requests that did not fail, by their time. */
  sortRows(): Uint32Array {
    const rows = Uint32Array.from({ length: this.#rows }, (_, row) => row)
    const kept = rows.filter((row) => this.#outcome(row) <= OUTCOME.succeeded)
    return kept.toSorted((a, b) => this.#cell(a, COLUMN.began) - this.#cell(b, COLUMN.began))
  }

  countFailed(): number {
    let failed = 0
    for (let row = 0; row < this.#rows; row += 1) if (this.#outcome(row) === OUTCOME.failed) failed += 1
    return failed
  }

  at(row: number): LoggedRequest {
    const facts = this.#cell(row, COLUMN.facts)
    return {
      began: this.#cell(row, COLUMN.began),
      ended: this.#cell(row, COLUMN.ended),
      token: this.#cell(row, COLUMN.token),
      tokenIssued: this.#cell(row, COLUMN.tokenIssued),
      issued: this.#cell(row, COLUMN.issued),
      wrapping: this.#cell(row, COLUMN.wrapping),
      path: this.#cell(row, COLUMN.path),
      operation: this.#operations.at(Math.floor(facts / BASE) % BASE),
      caller: this.#callers.at(facts % BASE),
    }
  }

  #cell(row: number, column: number): number {
    return this.#cells[row * WIDTH + column] ?? 0
  }

  #outcome(row: number): number {
    return Math.floor(this.#cell(row, COLUMN.facts) / BASE / BASE)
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

/** Gives each distinct value a number. Past twice the limit, which only a hostile file reaches, all get the first. */
class Numbering<Value> {
  readonly #numbers = new Map<number, number>()
  readonly #values: Value[] = []

  get size(): number {
    return this.#values.length
  }

  number(text: string, create: () => Value): number {
    const key = digest(text)
    const known = this.#numbers.get(key)
    if (known !== undefined || this.size >= 2 * DISTINCT_MAX) return known ?? 0
    this.#numbers.set(key, this.size)
    return this.#values.push(create()) - 1
  }

  at(number: number): Value {
    const value = this.#values[number]
    if (value === undefined) throw new Error(`no value has the number ${number}`)
    return value
  }
}

function readOutcome(entry: JsonObject): number {
  const error = asText(entry['error'])
  if (entry['forwarded'] === true || FORWARDING_ERROR.test(error)) return OUTCOME.forwarded
  if (error !== '') return OUTCOME.failed
  if (entry['type'] !== 'response') return OUTCOME.unanswered
  // An engine that refuses a request may say so only in its data, where the text is hashed.
  const data = asObject(asObject(entry['response'])['data'])
  return 'error' in data && Object.keys(data).length === 1 ? OUTCOME.failed : OUTCOME.succeeded
}

/** `Date.parse` drops the microseconds, which order the requests of a fast client. */
function parseTime(text: string): number {
  return Date.parse(text) + Number(`0.${/\.\d{3}(\d+)/.exec(text)?.[1] ?? 0}`)
}

const digestToken = (hash: string): number => (hash === '' ? NO_TOKEN : digest(hash))

/** Returns 53 bits of two multiplicative hashes. Two of a million texts are equal in one of 18,000 logs. */
function digest(text: string): number {
  let [high, low] = [0x81_1c_9d_c5, 0x2f_6b_4a_17]
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    high = Math.imul(high ^ code ^ (high >>> 15), 0x9e_37_79_b1)
    low = Math.imul(low ^ code ^ (low >>> 13), 0x85_eb_ca_6b)
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}
