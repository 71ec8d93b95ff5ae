/**
 * How Vault's Go code decodes a loosely typed JSON value: `strconv`, `time.ParseDuration`, and mapstructure 1.5 with
 * weak decoding.
 * Invariant: the errors are Go's own texts.
 */

import { isJsonObject, MICROS_PER_SECOND, parseDuration, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { goQuote, goText } from './text.ts'

export type Result<T> = { readonly value: T } | { readonly error: string }

/** `name` is the field's name for error messages. */
export type WeakDecoder<T> = (name: string, raw: JsonValue) => Result<T>

export const weakString: WeakDecoder<string> = (name, raw) => {
  if (raw === null) return { value: '' }
  if (typeof raw === 'boolean') return { value: raw ? '1' : '0' }
  if (typeof raw === 'object') return { error: unconvertible(name, 'string', raw) }
  return { value: String(raw) }
}

const TRUE_TEXTS: ReadonlySet<string> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True'])
const FALSE_TEXTS: ReadonlySet<string> = new Set(['', '0', 'f', 'F', 'false', 'FALSE', 'False'])

/** Go gets numbers as text (`json.Number`), so 5 is not a boolean. */
export const weakBool: WeakDecoder<boolean> = (name, raw) => {
  if (raw === null) return { value: false }
  if (typeof raw === 'boolean') return { value: raw }
  if (typeof raw === 'object') return { error: unconvertible(name, 'bool', raw) }
  const text = String(raw)
  if (TRUE_TEXTS.has(text)) return { value: true }
  if (FALSE_TEXTS.has(text)) return { value: false }
  return { error: `cannot parse '${name}' as bool: strconv.ParseBool: parsing ${goQuote(text)}: invalid syntax` }
}

export const weakInt: WeakDecoder<number> = (name, raw) => {
  if (raw === null || raw === '') return { value: 0 }
  if (typeof raw === 'boolean') return { value: raw ? 1 : 0 }
  if (typeof raw === 'object') return { error: unconvertible(name, 'int', raw) }
  const parsed = parseInt64(String(raw))
  return 'error' in parsed ? { error: `cannot parse '${name}' as int: ${parsed.error}` } : parsed
}

export const weakFloat: WeakDecoder<number> = (name, raw) => {
  if (raw === null || raw === '') return { value: 0 }
  if (typeof raw === 'boolean') return { value: raw ? 1 : 0 }
  if (typeof raw === 'object') return { error: unconvertible(name, 'float64', raw) }
  const value = typeof raw === 'string' && raw.trim() !== raw ? Number.NaN : Number(raw)
  const error = `cannot parse '${name}' as float: strconv.ParseFloat: parsing ${goQuote(String(raw))}: invalid syntax`
  return Number.isFinite(value) ? { value } : { error }
}

export const weakStringList: WeakDecoder<readonly string[]> = (name, raw) => weakList(name, raw, weakString)

export function weakList<T>(name: string, raw: JsonValue, decode: WeakDecoder<T>): Result<readonly T[]> {
  if (raw === null || (isJsonObject(raw) && Object.keys(raw).length === 0)) return { value: [] }
  const list = Array.isArray(raw) ? (raw as readonly JsonValue[]) : [raw]
  return allDecoded(list.map((item, at) => decode(`${name}[${at}]`, item)))
}

/** Returns all decoded items, or one error that counts and sorts their errors as Go does. */
function allDecoded<T>(items: readonly Result<T>[]): Result<readonly T[]> {
  const values: T[] = []
  const errors: string[] = []
  for (const item of items) {
    if ('error' in item) errors.push(`* ${item.error}`)
    else values.push(item.value)
  }
  return errors.length === 0
    ? { value: values }
    : { error: `${errors.length} error(s) decoding:\n\n${errors.sort().join('\n')}` }
}

/** A list of maps is joined to one. */
export const weakMap: WeakDecoder<JsonObject> = (name, raw) => {
  if (raw === null) return { value: {} }
  if (isJsonObject(raw)) return { value: raw }
  if (!Array.isArray(raw)) return { error: `'${name}' expected a map, got '${goKind(raw)}'` }
  let joined: JsonObject = {}
  for (const [at, item] of (raw as readonly JsonValue[]).entries()) {
    const map = weakMap(`${name}[${at}]`, item)
    if ('error' in map) return map
    joined = { ...joined, ...map.value }
  }
  return { value: joined }
}

/** Values become text, and keys are sorted. */
export const weakStringMap: WeakDecoder<Readonly<Record<string, string>>> = (name, raw) => {
  const map = weakMap(name, raw)
  if ('error' in map) return map
  const keys = Object.keys(map.value).sort()
  const texts = allDecoded(keys.map((key) => weakString(`${name}[${key}]`, map.value[key] ?? null)))
  if ('error' in texts) return texts
  return { value: Object.fromEntries(keys.map((key, at) => [key, texts.value[at] ?? ''])) }
}

/**
 * Whole seconds from a number of seconds, the same as text, days (`2d`), or a Go duration
 * (Vault's duration format).
 * Empty text and null are 0. May be negative.
 */
export function parseSeconds(raw: JsonValue): Result<number> {
  const duration = parseMicros(raw)
  return 'error' in duration ? duration : { value: Math.trunc(duration.value / MICROS_PER_SECOND) }
}

/** Like `parseSeconds`, but returns microseconds, so that a value such as `-0.5s` stays negative. */
export function parseMicros(raw: JsonValue): Result<number> {
  if (raw === null || raw === '') return { value: 0 }
  if (typeof raw === 'boolean' || typeof raw === 'object') return { error: 'could not parse duration from input' }
  const text = String(raw)
  const whole = WHOLE_NUMBER.test(text) ? parseInt64(text) : null
  if (whole !== null && 'value' in whole) return convertSeconds(whole.value)
  if (!text.endsWith('d')) return parseGoDuration(text)
  const days = parseInt64(text.slice(0, -1))
  return 'error' in days ? days : convertSeconds(days.value * 86_400)
}

/** Go stores a duration as nanoseconds in 64 bits. */
const GO_SECONDS_MAX = 9_223_372_036

const convertSeconds = (count: number): Result<number> =>
  Math.abs(count) > GO_SECONDS_MAX
    ? { error: 'multiplication of durations resulted in overflow, one operand may be too large' }
    : { value: count * MICROS_PER_SECOND }

const INT64_MAX = (1n << 63n) - 1n
const WHOLE_NUMBER = /^[+-]?\d+$/

/** Reads a decimal integer, with the errors of Go's `strconv.ParseInt`. */
export function parseInt64(text: string): Result<number> {
  const refusal = (why: string): Result<number> => ({ error: `strconv.ParseInt: parsing ${goQuote(text)}: ${why}` })
  if (!WHOLE_NUMBER.test(text)) return refusal('invalid syntax')
  const value = BigInt(text.replace(/^\+/, ''))
  if (value > INT64_MAX || value < -INT64_MAX - 1n) return refusal('value out of range')
  // No field of Vault needs the last digits above 2^53.
  return { value: Number(value) }
}

/** Go's `time.ParseDuration`, in microseconds: no bare numbers, no days. */
function parseGoDuration(text: string): Result<number> {
  const body = text.replace(/^[+-]/, '')
  if (body === '0') return { value: 0 }
  const part = /(\d+(?:\.\d*)?|\.\d+)([^\d.]*)/y
  if (body === '') return { error: `time: invalid duration ${goQuote(text)}` }
  while (part.lastIndex < body.length) {
    const match = part.exec(body)
    if (match === null) return { error: `time: invalid duration ${goQuote(text)}` }
    const unit = match[2] ?? ''
    if (unit === '') return { error: `time: missing unit in duration ${goQuote(text)}` }
    if (!GO_UNITS.has(unit)) return { error: `time: unknown unit ${goQuote(unit)} in duration ${goQuote(text)}` }
  }
  const value = parseDuration(text)
  return value === null ? { error: `time: invalid duration ${goQuote(text)}` } : { value }
}

const GO_UNITS: ReadonlySet<string> = new Set(['ns', 'us', 'µs', 'ms', 's', 'm', 'h'])

const unconvertible = (name: string, wanted: string, raw: JsonValue): string =>
  `'${name}' expected type '${wanted}', got unconvertible type '${goType(raw)}', value: '${goText(raw)}'`

const goType = (raw: JsonValue): string => (Array.isArray(raw) ? '[]interface {}' : 'map[string]interface {}')

const goKind = (raw: JsonValue): string => (typeof raw === 'boolean' ? 'bool' : 'string')
