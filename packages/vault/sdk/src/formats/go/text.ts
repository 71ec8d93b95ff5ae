/** Values, errors and times as Go prints them. Clients and tests compare Vault's texts, so every character counts. */

import {
  isJsonObject,
  micros,
  MICROS_PER_MS,
  MICROS_PER_SECOND,
  wholeSeconds,
  type JsonValue,
  type Micros,
} from '@fourtwelve/protocol'

/** A value as Go's `%v` prints it: `[a b]`, `map[k:v]`, `<nil>`. */
export function goText(value: JsonValue): string {
  if (value === null) return '<nil>'
  if (isJsonObject(value)) {
    const pairs = Object.keys(value).sort()
    return `map[${pairs.map((key) => `${key}:${goText(value[key] ?? null)}`).join(' ')}]`
  }
  if (typeof value === 'object') return `[${value.map((item) => goText(item)).join(' ')}]`
  return String(value)
}

/** Quotes a string like Go's `%q`, with escapes for unprintable characters. */
export const goQuote = (text: string): string => `"${text.replace(TO_ESCAPE, escaped)}"`

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
}
const TO_ESCAPE = /["\\]|[^ \p{L}\p{M}\p{N}\p{P}\p{S}]/gu

function escaped(char: string): string {
  const short = ESCAPES[char]
  if (short !== undefined) return short
  const code = char.codePointAt(0) ?? 0
  if (code < 0x80) return `\\x${code.toString(16).padStart(2, '0')}`
  return code > 0xffff ? `\\U${code.toString(16).padStart(8, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`
}

/** Formats seconds as a Go duration, such as `0s`, `1m0s`, `3h25m19s` or `-1s` (Vault's duration format). */
export function goDuration(seconds: number): string {
  if (seconds < 0) return `-${goDuration(-seconds)}`
  const hours = Math.floor(seconds / 3600)
  const minutes = Math.floor(seconds / 60) % 60
  if (hours > 0) return `${hours}h${minutes}m${seconds % 60}s`
  return minutes > 0 ? `${minutes}m${seconds % 60}s` : `${seconds}s`
}

/**
 * Several errors as one text, with their number (observed on Vault). Vault prints a single error like this,
 * too.
 */
export const errorList = (...errors: readonly string[]): string =>
  `${errors.length} error${errors.length === 1 ? '' : 's'} occurred:\n${errors.map((error) => `\t* ${error}\n`).join('')}\n`

/**
 * RFC3339Nano, in UTC, without zeros at the end of the fraction: `2026-11-21T20:40:41.1234Z`
 * (observed on Vault).
 */
export function rfc3339Nano(t: Micros): string {
  const second = wholeSeconds(t)
  const left = t - second * MICROS_PER_SECOND
  if (left === 0) return `${calendarOf(second)}Z`
  return `${calendarOf(second)}.${String(left).padStart(6, '0').replace(/0+$/, '')}Z`
}

/** Formats a time in whole seconds as Go does, such as `2026-11-21 20:40:41 +0000 UTC`. */
export const goTime = (t: Micros): string => `${calendarOf(wholeSeconds(t)).replace('T', ' ')} +0000 UTC`

/** The size of the cache of formatted seconds. The cache helps because most responses contain a recent time. */
const CALENDARS_KEPT = 1024
const calendars = new Map<number, string>()

function calendarOf(second: number): string {
  const known = calendars.get(second)
  if (known !== undefined) return known
  // oxlint-disable-next-line no-restricted-globals -- formats a given time; reads no clock
  const text = new Date((second * MICROS_PER_SECOND) / MICROS_PER_MS).toISOString()
  const calendar = text.slice(0, 'yyyy-mm-ddThh:mm:ss'.length)
  if (calendars.size >= CALENDARS_KEPT) calendars.clear()
  calendars.set(second, calendar)
  return calendar
}

const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/

/**
 * Parses a time with millisecond precision. Returns null for another format, and for a time before 1970 or too late for
 * `Micros`.
 */
export function parseRfc3339(text: string): Micros | null {
  // oxlint-disable-next-line no-restricted-globals -- parses a given time; reads no clock
  const value = RFC_3339.test(text) ? Date.parse(text) * MICROS_PER_MS : Number.NaN
  return Number.isSafeInteger(value) && value >= 0 ? micros(value) : null
}
