/**
 * Reads a history of either format, and validates each record (`validate-record.ts`) and their order (`order.ts`). The
 * file is read in chunks, so it is never in memory as a whole.
 */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import {
  createHistoryUpgrader,
  DEFAULT_SERVER_CONFIG,
  isMapping,
  type HistoryRecord,
  type RunRecord,
} from '@fourtwelve/protocol'
import { readJson, UserError } from '@fourtwelve/text'
import { Unpackr } from 'msgpackr'
import { isUtf8 } from 'node:buffer'
import type { TextDecoder } from 'node:util'
import { historyFormat, isBlank } from './format.ts'
import { CALLS_TRACKED, HistoryOrder } from './order.ts'
import { FRAME_HEADER_BYTES } from './writer.ts'
import { validateRecord } from './validate-record.ts'
import { createDecoder, INVALID_BYTES } from '../decode-text.ts'

/** The size limit of a record is high, because the bootstrap entries of a log can be large. */
const RECORD_BYTES_MAX = 16 * 1024 * 1024

const NEWLINE = 0x0a

/** Other languages may write any integer with 64 bits. The types of msgpackr lack the documented value `auto`. */
const UNPACKR = new Unpackr({ useRecords: false, int64AsType: 'auto' as never })

interface Chunk {
  readonly bytes: Buffer
  /** Length of the newline or of the header of the frame. */
  readonly overhead: number
}

/** Finds the next record. Null if it is incomplete. */
type NextChunk = (bytes: Buffer, isEnd: boolean) => Chunk | null

/** Throws UserError if the file is not a valid history. */
export function* readHistory(
  path: string,
  parts: Iterable<Uint8Array>,
  warn: (line: string) => void,
): Iterable<HistoryRecord> {
  let rest: Buffer = Buffer.alloc(0)
  let isJson = true
  let number = 0
  let isFirstRecord = true
  const upgrade = createHistoryUpgrader()
  let order = new HistoryOrder()
  const unmatched = { replies: 0, hasDropped: false }
  const invalid = (error: string): UserError =>
    new UserError(`${path}:${isJson ? number : ` record ${number}`}: ${error}`)
  const startRun = (): void => {
    unmatched.replies += order.unmatchedReplies
    unmatched.hasDropped ||= order.unmatchedReplies > 0 && order.hasDropped
    order = new HistoryOrder()
  }
  const decode = ({ bytes, overhead }: Chunk): unknown => {
    if (isJson) {
      const read = readJson(bytes.toString('utf8'))
      if ('value' in read && !isUtf8(bytes)) throw invalid(`this line ${INVALID_BYTES}`)
      if ('value' in read) return read.value
      if (bytes.includes('}\r{')) throw invalid('its lines end with CR alone: save it with LF or CRLF')
      throw invalid(read.exceedsLimit ? read.error : overhead === 0 ? CUT_LINE : INVALID_JSON)
    }
    try {
      return UNPACKR.unpack(bytes)
    } catch {
      throw invalid('invalid MessagePack')
    }
  }
  function* records(isEnd: boolean): Iterable<HistoryRecord> {
    const next: NextChunk = isJson ? nextLine : nextFrame
    let at = 0
    for (;;) {
      number++
      const chunk = next(rest.subarray(at), isEnd)
      if (chunk === null) break
      at += chunk.bytes.length + chunk.overhead
      if (isJson && isBlank(chunk.bytes)) continue
      const decoded = upgrade(decode(chunk))
      if (isJson) restoreNumbers(decoded)
      const recordError = validateRecord(decoded, isFirstRecord)
      isFirstRecord = false
      if (recordError !== null) throw invalid(recordError)
      const record = decoded as HistoryRecord
      if (record.kind === 'run') startRun()
      const orderError = order.validate(record)
      if (orderError !== null) throw invalid(orderError)
      yield record.kind === 'run' ? withAllSwitches(record) : record
    }
    rest = rest.subarray(at)
    if (rest.length > RECORD_BYTES_MAX) throw invalid(`this record is longer than ${RECORD_BYTES_MAX} bytes`)
    if (isEnd && rest.length > 0) throw invalid('the file ends in the middle of this record')
    number--
  }
  let isFirst = true
  for (const part of convertToUtf8(path, parts)) {
    if (part.length === 0) continue
    if (isFirst) {
      const format = historyFormat(part)
      if (typeof format !== 'string') throw new UserError(`${path} is not a history: ${format.error}`)
      isJson = format === 'ndjson'
    }
    isFirst = false
    rest = rest.length === 0 ? Buffer.from(part) : Buffer.concat([rest, part])
    yield* records(false)
  }
  yield* records(true)
  if (isFirstRecord) throw new UserError(`${path} is not a history: it is empty`)
  startRun()
  if (unmatched.replies > 0) warn(`${path}: ${describeUnmatched(unmatched.replies, unmatched.hasDropped)}`)
}

/**
 * Converts a file with a byte order mark, as `ctl history > file` writes it in PowerShell. A file without a mark passes
 * unchanged, because it may be MessagePack.
 */
function* convertToUtf8(path: string, parts: Iterable<Uint8Array>): Iterable<Uint8Array> {
  let decoder: TextDecoder | null | undefined
  try {
    for (const part of parts) {
      if (decoder === undefined) decoder = getBOMEncoding(part) === null ? null : createDecoder(part, true)
      yield decoder === null ? part : Buffer.from(decoder.decode(part, { stream: true }))
    }
    decoder?.decode()
  } catch (error) {
    throw error instanceof TypeError ? new UserError(`${path} ${INVALID_BYTES}`) : error
  }
}

const INVALID_JSON = 'invalid JSON: each record must be one JSON object on one line'
const CUT_LINE = 'the file ends in the middle of this line'

function describeUnmatched(replies: number, hasDropped: boolean): string {
  const subject = replies === 1 ? '1 reply has' : `${replies} replies have`
  return `${subject} no call in this history${hasDropped ? `, or more than ${CALLS_TRACKED} calls earlier` : ''}`
}

/** The last line may have no newline. */
const nextLine: NextChunk = (bytes, isEnd) => {
  const end = bytes.indexOf(NEWLINE)
  if (end >= 0) return { bytes: bytes.subarray(0, end), overhead: 1 }
  return isEnd && bytes.length > 0 ? { bytes, overhead: 0 } : null
}

const nextFrame: NextChunk = (bytes) => {
  if (bytes.length < FRAME_HEADER_BYTES) return null
  const end = FRAME_HEADER_BYTES + bytes.readUInt32BE(0)
  return bytes.length < end ? null : { bytes: bytes.subarray(FRAME_HEADER_BYTES, end), overhead: FRAME_HEADER_BYTES }
}

/** In JSON, numbers above 2^53-1 are text (`exactJson`). Only the index and the epoch of a token can be so large. */
function restoreNumbers(record: unknown): void {
  if (!isMapping(record) || (record['kind'] !== 'call' && record['kind'] !== 'reply')) return
  restoreToken(record['token'])
  restoreToken(record['bodyToken'])
}

function restoreToken(token: unknown): void {
  if (!isMapping(token) || token['type'] !== 'service') return
  const { index, epoch } = token
  if (isDecimal(index) || isDecimal(epoch)) Object.assign(token, { index: exact(index), epoch: exact(epoch) })
}

const isDecimal = (value: unknown): value is string => typeof value === 'string' && /^\d{1,20}$/.test(value)

function exact(value: unknown): unknown {
  if (!isDecimal(value)) return value
  const number = BigInt(value)
  return number <= Number.MAX_SAFE_INTEGER ? Number(number) : number
}

/** Gives each missing switch its default. */
const withAllSwitches = (run: RunRecord): RunRecord => ({
  ...run,
  switches: { ...DEFAULT_SERVER_CONFIG.switches, ...run.switches },
})
