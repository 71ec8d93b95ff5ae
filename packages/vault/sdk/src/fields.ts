/**
 * The fields of a request's query or body, with Vault's loose types and error texts
 * (Vault 1.14.8, field_data.go). A path declares its fields as a table of readers:
 * `fields: { token: readString, increment: readSeconds }`.
 *
 * Invariant: the types of a request's fields are validated before the handler of its path, which then reads them with
 * `fieldsOf`.
 */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import {
  parseSeconds,
  weakBool,
  weakFloat,
  weakInt,
  weakList,
  weakMap,
  weakString,
  weakStringList,
  weakStringMap,
  type Result,
  type WeakDecoder,
} from './formats/go/decode.ts'
import { goQuote, goText } from './formats/go/text.ts'

/** An absent field is undefined, so an update can tell "not given" from zero. */
export type FieldReader<T> = (data: JsonObject, field: string) => Result<T | undefined>

export type FieldTable = Readonly<Record<string, FieldReader<unknown>>>

/** What the readers of a table return, by field. */
export type FieldValues<S> = { readonly [F in keyof S]: S[F] extends FieldReader<infer T> ? T | undefined : never }

/** Why a request has an invalid value in a known field; null when it has none. */
export function validateFields(table: FieldTable, data: JsonObject): string | null {
  for (const field of Object.keys(data)) {
    const read = Object.hasOwn(table, field) ? table[field]?.(data, field) : undefined
    if (read !== undefined && 'error' in read) return read.error
  }
  return null
}

/** The values of validated fields. Throws on an invalid one, because that is a bug: its path does not declare it. */
export function fieldsOf<S extends FieldTable>(data: JsonObject, table: S): FieldValues<S> {
  const values: Record<string, unknown> = {}
  for (const field of Object.keys(data)) {
    const read = Object.hasOwn(table, field) ? table[field]?.(data, field) : undefined
    if (read === undefined) continue
    if ('error' in read) throw new Error(`${read.error}: declare the field in the \`fields\` of the path`)
    values[field] = read.value
  }
  return values as FieldValues<S>
}

/**
 * Builds a field reader from a converter. Most converters read null as Go's zero value, but for a duration it means
 * "not set".
 */
const fieldReader =
  <T>(convert: (raw: JsonValue) => Result<T | undefined>): FieldReader<T> =>
  (data, field) => {
    const raw = data[field]
    if (raw === undefined) return { value: undefined }
    const read = convert(raw)
    if (!('error' in read)) return read
    const where = `error converting input ${goText(raw)} for field ${goQuote(field)}`
    return { error: `${where}: ${read.error}` }
  }

/** Vault decodes a value without its field's name, so the name is empty in the decoder's error. */
const weakly = <T>(decode: WeakDecoder<T>): FieldReader<T> => fieldReader((raw) => decode('', raw))

/** Text; numbers and booleans become text. */
export const readString: FieldReader<string> = weakly(weakString)

/** A boolean, or text or a number that stands for one: `"true"`, `"0"`, 1. */
export const readBool: FieldReader<boolean> = weakly(weakBool)

/** Reads an integer, which may be sent as a string. */
export const readInt: FieldReader<number> = weakly(weakInt)

/** Reads a number, which may be sent as a string. */
export const readFloat: FieldReader<number> = weakly(weakFloat)

/** Converts a number to `uint32` as Go does, so -1 becomes 4294967295. */
export const uint32 = (value: number): number => value >>> 0

export const readMap: FieldReader<JsonObject> = weakly(weakMap)

/** A duration in any of Vault's forms, not negative. */
export const readSeconds: FieldReader<number> = fieldReader((raw) => {
  const read = readSignedSecondsOf(raw)
  const isNegative = 'value' in read && read.value !== undefined && read.value < 0
  return isNegative ? { error: `cannot provide negative value '${read.value}'` } : read
})

const readSignedSecondsOf = (raw: JsonValue): Result<number | undefined> =>
  raw === null ? { value: undefined } : parseSeconds(raw)

export const readSignedSeconds: FieldReader<number> = fieldReader(readSignedSecondsOf)

/** Reads a list of strings, and trims each. Unlike `readStringList`, it does not split a string at its commas. */
export const readStrings: FieldReader<readonly string[]> = fieldReader((raw) => stringsOf(raw))

/** A list of texts, or one text with commas. Each is trimmed. */
export const readStringList: FieldReader<readonly string[]> = fieldReader((raw) =>
  stringsOf(typeof raw === 'string' && raw !== '' ? raw.split(',') : raw),
)

/** A list of whole numbers, or one text with commas. */
export const readIntList: FieldReader<readonly number[]> = fieldReader((raw) => {
  const list = typeof raw === 'string' && raw !== '' ? raw.split(',') : raw
  return list === '' ? { value: [] } : weakList('', list, weakInt)
})

type Pairs = Readonly<Record<string, string>> | null

/** A map of texts, or a list of texts such as `team=core`. Null stays null, because responses show it. */
export const readPairs: FieldReader<Pairs> = fieldReader((raw): Result<Pairs> => {
  if (raw === null) return { value: null }
  const map = weakStringMap('', raw)
  if ('value' in map) return map
  const list = weakStringList('', raw)
  if ('error' in list) return list
  const bad = list.value.find((pair) => pair.indexOf('=') < 1)
  if (bad !== undefined) return { error: `invalid key pair ${goQuote(bad)}` }
  return { value: Object.fromEntries(list.value.map((pair) => splitPair(pair))) }
})

function splitPair(pair: string): readonly [string, string] {
  const at = pair.indexOf('=')
  return [pair.slice(0, at), pair.slice(at + 1)]
}

function stringsOf(raw: JsonValue): Result<readonly string[]> {
  if (raw === '') return { value: [] }
  const texts = weakStringList('', raw)
  return 'error' in texts ? texts : { value: texts.value.map((text) => text.trim()) }
}
