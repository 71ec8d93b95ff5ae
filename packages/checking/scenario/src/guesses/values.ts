/** Tests for the kinds of values that distinguish one guess from another. */

import { isJsonObject, parseTypedDuration, type JsonObject, type JsonValue } from '@fourtwelve/protocol'

export const isList = (value: JsonValue | undefined): value is readonly JsonValue[] => Array.isArray(value)

export const isCount = (value: JsonValue | undefined): value is number => Number.isInteger(value) && Number(value) >= 0

export const isDuration = (value: JsonValue | undefined): value is string =>
  typeof value === 'string' && parseTypedDuration(value) !== null

export const isText = (value: JsonValue | undefined): value is string => typeof value === 'string'

/** Returns the value of the first of these keys that a mapping has. */
export function pick(value: JsonValue | undefined, ...keys: readonly string[]): JsonValue | undefined {
  const mapping: JsonObject = isJsonObject(value) ? value : {}
  const key = keys.find((one) => Object.hasOwn(mapping, one))
  return key === undefined ? undefined : mapping[key]
}

/** Returns the word that a table has for a guessed word. */
export const translate = (words: Readonly<Record<string, readonly string[]>>, value: JsonValue): string | undefined =>
  Object.keys(words).find((word) => isText(value) && words[word]?.includes(value.toLowerCase()))

/** Returns `active` or `standby` for the words that other systems use. */
export const translateRole = (value: JsonValue): string | undefined =>
  translate({ active: ['leader', 'primary', 'master'], standby: ['follower', 'replica', 'secondary'] }, value)
