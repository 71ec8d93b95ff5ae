/**
 * Counterexamples: what happened, step by step, and what was expected instead.
 * Ids, indexes and times in the text are those in the records, so that a reader can look them up.
 */

import {
  micros,
  type ApplyRecord,
  type CallRecord,
  type CommitRecord,
  type EntryRecord,
  type HistoryRecord,
  type LeadRecord,
  type Micros,
  type RecoverRecord,
  type ReplyRecord,
  type ResignRecord,
  type TokenRecord,
} from '@fourtwelve/protocol'
import type { IssuedIndex } from '../calls/index-headers.ts'
import type { TokenLifecycle } from '../tokens/lifecycle.ts'
import type { TokenOrigin } from '../tokens/origins.ts'

export interface Counterexample {
  /** When the violation happened. */
  readonly t: Micros
  /**
   * The story of the violation, such as `+0.000600 s: n0 created token t1 with index 14 (call 1). +0.025600 s: n1
   * accepted it ... Expected 412 or forwarding.`
   */
  readonly explanation: string
  /** The records that prove the violation, in order of time. Only the last RECORDS_SHOWN_MAX are kept. */
  readonly records: readonly HistoryRecord[]
}

const RECORDS_SHOWN_MAX = 8

/** One event in a counterexample. Its time is that of its first record. */
export interface Step {
  readonly text: string
  readonly records: readonly [HistoryRecord, ...HistoryRecord[]]
}

export const step = (text: string, record: HistoryRecord, ...others: readonly HistoryRecord[]): Step => ({
  text,
  records: [record, ...others],
})

/**
 * Builds a counterexample from steps, skipping those that are null. `expected` is a sentence such as
 * `Expected 412 or forwarding.`
 */
export function counterexample(steps: readonly (Step | null)[], expected: string): Counterexample {
  const known = steps.filter((one) => one !== null).sort((a, b) => a.records[0].t - b.records[0].t)
  const records = [...new Set(known.flatMap(({ records: [first, ...others] }) => [...others, first]))]
  return {
    t: known.at(-1)?.records[0].t ?? micros(0),
    explanation: [...known.map(({ text, records: [{ t }] }) => `${formatTime(t)}: ${text}.`), expected].join(' '),
    records: records.sort((a, b) => a.t - b.t).slice(-RECORDS_SHOWN_MAX),
  }
}

/**
 * Timestamps from this value on are wall-clock times. Simulated histories start at 0, and live ones count from 1970.
 */
const WALL_CLOCK_FROM = 1_000_000_000_000_000
const MICROS_PER_DAY = 86_400_000_000
const MICROS_PER_MINUTE = 60_000_000

/**
 * Formats a time as `+3.101 s` in a simulation, or `05:01:02.305278 UTC` in a live run. Microseconds are omitted if 0.
 */
export function formatTime(t: Micros): string {
  if (t < WALL_CLOCK_FROM) return `+${formatSeconds(t)} s`
  const minutes = Math.floor((t % MICROS_PER_DAY) / MICROS_PER_MINUTE)
  const [hour, minute] = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0'))
  const seconds = formatSeconds(t % MICROS_PER_MINUTE)
  return `${hour}:${minute}:${seconds.indexOf('.') < 2 ? '0' : ''}${seconds} UTC`
}

const formatSeconds = (t: number): string => (t / 1_000_000).toFixed(t % 1000 === 0 ? 3 : 6)

export const formatDigest = (digest: number): string => digest.toString(16).padStart(8, '0')

/** Names a token, such as `token t31` or `no token`. `inLog` adds its id in the log: `token t31 (h1 in the log)`. */
export const nameToken = (token: TokenRecord, inLog?: TokenLifecycle): string =>
  `${nameOf(token)}${inLog === undefined ? '' : ` (${inLog.id} in the log)`}`

function nameOf(token: TokenRecord): string {
  switch (token.type) {
    case 'service':
      return `token ${token.id}`
    case 'batch':
      return token.id === undefined ? 'a batch token' : `batch token ${token.id}`
    case 'short':
      return token.id === undefined ? 'a token without an index' : `token ${token.id} without an index`
    case 'other':
      return 'an unreadable token'
    case 'none':
      return 'no token'
  }
}

/** Names a token with its index, such as `token t31 with index 412`, and with its epoch if that is not 0. */
export const describeToken = (token: TokenRecord): string =>
  token.type !== 'service'
    ? nameToken(token)
    : `${nameToken(token)} with index ${token.index}${Number(token.epoch) === 0 ? '' : ` of epoch ${token.epoch}`}`

/**
 * Creates a step such as `n2 returned 412 for GET secret/data/a (call 18)`. `did` comes before the request, and
 * `details` after it. For a forwarded request, the subject is the node that served it.
 */
export function served(call: CallRecord, reply: ReplyRecord, did = `returned ${reply.status} for`, details = ''): Step {
  const { node = call.node } = reply
  const server = serverOf(call, reply)
  const forwarding = server === node ? '' : ` forwarded by ${node}`
  return step(`${server} ${did} ${call.method} ${call.path}${forwarding}${details} (call ${call.id})`, reply, call)
}

/** Creates a step such as `n0 created token t31 with index 412 (call 4)`. */
export const tokenCreated = (origin: TokenOrigin | undefined): Step | null =>
  origin === undefined
    ? null
    : step(
        `${serverOf(origin.call, origin.reply)} created ${describeToken(origin.token)} (call ${origin.call.id})`,
        origin.reply,
      )

/** Creates a step such as `n0 returned X-Vault-Index 412 (call 5)`. */
export const indexReturned = ({ local, call, reply }: IssuedIndex): Step =>
  step(`${serverOf(call, reply)} returned X-Vault-Index ${local} (call ${call.id})`, reply)

const serverOf = (call: CallRecord, { servedBy, node }: ReplyRecord): string => servedBy ?? node ?? call.node

/** Creates a step such as `n0 revoked token h1 (entry 9)`. */
export const entryWritten = (entry: EntryRecord, did: string): Step =>
  step(`${entry.node} ${did} (entry ${entry.index})`, entry)

/** Creates the step for a token's revocation, or returns null if the token is not revoked. */
export const tokenRevoked = ({ id, revokedBy }: TokenLifecycle): Step | null =>
  revokedBy === null ? null : entryWritten(revokedBy, `revoked token ${id}`)

export type LogRecord = EntryRecord | CommitRecord | ApplyRecord | LeadRecord | ResignRecord | RecoverRecord

/** Creates a step for a record about a node's log, such as `n2 applied entries 7 to 10`. */
export const logStep = (record: LogRecord): Step => step(`${record.node} ${describeLogRecord(record)}`, record)

function describeLogRecord(record: LogRecord): string {
  const { index } = record
  switch (record.kind) {
    case 'entry':
      return `wrote entry ${index} in term ${record.term}`
    case 'commit':
      return `committed entry ${index}`
    case 'apply':
      if (index <= record.from) return `went back to entry ${index}`
      return index === record.from + 1 ? `applied entry ${index}` : `applied entries ${record.from + 1} to ${index}`
    case 'lead':
      return `became the leader of term ${record.term}, after entry ${index}`
    case 'resign':
      return `stepped down, with entry ${index} applied`
    case 'recover':
      return `restarted, with entry ${index} applied`
  }
}
