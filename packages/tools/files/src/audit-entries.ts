/**
 * Finds the audit entries in one record of a log file or of a log platform's export. An entry is any JSON object that
 * has the `type` request or response, and a `request.path`. It may be nested under any key, encoded in a JSON string or
 * a CSV cell, or preceded by a prefix. If a log shipper has removed the entry's time, the nearest timestamp in the
 * surrounding record is used.
 */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import { findHostInLabels, findHostInPrefix } from './audit-hosts.ts'

export interface FoundEntry {
  readonly entry: JsonObject
  /** Whether the entry has the `time` that Vault wrote. If not, it has the export's timestamp, or no time at all. */
  readonly hasOwnTime: boolean
  /** The name of the host or pod that the export gives for the entry, if any. */
  readonly host?: string
}

/** The deepest nesting of objects, arrays and JSON strings in which an entry is searched for. */
const DEPTH_MAX = 16
/**
 * Matches the first keys that Vault writes in an audit entry. It finds the start of an entry when the line's first
 * brace belongs to a prefix or to a truncated entry.
 */
const ENTRY_START = /\{"(?:time":"[^"]*","type":"re|auth":\{"(?:accessor|client_token|policy_results|token_type)")/g
const STARTS_MAX = 4

/**
 * Returns the complete audit entries in a record. The list is empty if the record has none, or only a truncated one.
 */
export function findAuditEntries(record: string): readonly FoundEntry[] {
  const found = searchText(record, 0)
  if (found.length < 2) return found
  // An export may contain an entry twice: as the original text, and parsed without its time. Keep the copy with the
  // time.
  const identify = ({ entry }: FoundEntry): string => JSON.stringify([entry['type'], readRequest(entry)?.['id']])
  const timed = new Set(found.filter(({ hasOwnTime }) => hasOwnTime).map(identify))
  return found.filter((one) => one.hasOwnTime || !timed.has(identify(one)))
}

function searchText(text: string, depth: number): readonly FoundEntry[] {
  const first = text.indexOf('{')
  if (first < 0) return []
  const end = text.lastIndexOf('}') + 1
  const inner = tryJson(text.slice(first, end))
  if (inner !== undefined) {
    const prefix = text.slice(0, first)
    const timed = addTime(searchValue(inner, depth), () => PREFIX_TIME.exec(prefix)?.[0])
    return addHost(timed, () => findHostInPrefix(prefix))
  }
  const whole = first === 0 ? undefined : (tryJson(text.trim().replace(/,$/, '')) ?? splitCells(text))
  const found = whole === undefined ? [] : searchValue(whole, depth + 1)
  if (found.length > 0) return found
  let starts = 0
  for (const { index } of text.matchAll(ENTRY_START)) {
    if (++starts > STARTS_MAX) break
    const later = index === first ? [] : searchValue(tryJson(text.slice(index, end)), depth)
    if (later.length > 0) return later
  }
  return []
}

function readRequest({ type, request }: JsonObject): JsonObject | null {
  const isEntry = (type === 'request' || type === 'response') && isJsonObject(request)
  return isEntry && typeof request['path'] === 'string' ? request : null
}

function searchValue(value: JsonValue | undefined, depth: number): readonly FoundEntry[] {
  if (depth > DEPTH_MAX) return []
  if (typeof value === 'string') return searchText(value, depth + 1)
  if (typeof value !== 'object' || value === null) return []
  const found =
    isJsonObject(value) && readRequest(value) !== null
      ? [{ entry: value, hasOwnTime: typeof value['time'] === 'string' }]
      : Object.values(value).flatMap((inner) => searchValue(inner, depth + 1))
  const timed = addTime(found, () => findTime(value))
  return addHost(timed, () => (isJsonObject(value) ? findHostInLabels(value) : undefined))
}

function addHost(found: readonly FoundEntry[], find: () => string | undefined): readonly FoundEntry[] {
  const host = found.some((one) => one.host === undefined) ? find() : undefined
  return host === undefined ? found : found.map((one) => ({ host, ...one }))
}

function addTime(found: readonly FoundEntry[], find: () => JsonValue | undefined): readonly FoundEntry[] {
  const lacksTime = ({ entry }: FoundEntry): boolean => typeof entry['time'] !== 'string'
  const time = found.some(lacksTime) ? formatTime(find()) : null
  return time === null ? found : found.map((one) => (lacksTime(one) ? { ...one, entry: { ...one.entry, time } } : one))
}

const PREFIX_TIME = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))? ?(?:(Z|[+-]\d\d:?\d\d)|UTC)?/
const TIME_KEY = /time|date|^(?:ts|\d+)$/i
/** Matches the keys of timestamps that say when the log platform received an entry, and not when the event happened. */
const LATER_KEY = /ingest|receive|observed|index/i

/**
 * Returns a timestamp from an object or an array, or undefined if it has none. The time of the event is preferred to
 * the time at which the log platform received it.
 */
function findTime(container: JsonObject | readonly JsonValue[]): JsonValue | undefined {
  const times = Object.entries(container).filter(([key, value]) => TIME_KEY.test(key) && formatTime(value) !== null)
  return (times.find(([key]) => !LATER_KEY.test(key)) ?? times[0])?.[1]
}

/**
 * Converts a timestamp to ISO 8601, or returns null if the value is not one. It accepts a date and time (in UTC by
 * default), or the seconds, milliseconds, microseconds or nanoseconds since 1970.
 */
function formatTime(value: JsonValue | undefined): string | null {
  if (typeof value !== 'string' && typeof value !== 'number') return null
  const [, seconds, fraction = ''] = /^([12]\d{9})(\.\d+|(?:\d{3}){0,3})$/.exec(String(value)) ?? []
  if (seconds !== undefined)
    return new Date(Number(seconds) * 1000).toISOString().replace('000Z', `${fraction.replace('.', '') || 0}Z`)
  const date = PREFIX_TIME.exec(String(value))
  return date?.[0] === value ? `${date[1]}T${date[2]}.${date[3] ?? 0}${date[4] ?? 'Z'}` : null
}

/**
 * Splits a CSV row into its cells, or returns undefined if no cell contains quoted JSON. The separator may be a comma,
 * a semicolon, a tab or a pipe.
 */
function splitCells(row: string): readonly string[] | undefined {
  if (!/\{\s*""/.test(row)) return undefined
  const parts = row.split('"')
  const cells: string[] = []
  for (const [at, part] of parts.entries()) {
    if (at % 2 === 0) cells.push(...(part.match(/[^,;\t|\r]+/g) ?? []).slice(0, CELLS_MAX))
    // An empty part between two quotes is CSV's escaped quote (`""`), so the previous cell continues.
    else cells.push(at > 1 && parts[at - 1] === '' ? `${cells.pop()}"${part}` : part)
  }
  return cells
}
const CELLS_MAX = 1_000
