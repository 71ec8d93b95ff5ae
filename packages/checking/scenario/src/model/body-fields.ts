/** The fields of a request's `expect.body`. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'

/** Returns what `{ exists: true }` or `{ exists: false }` states, or undefined for any other value. */
export function readExists(value: JsonValue): boolean | undefined {
  const exists = isJsonObject(value) && Object.keys(value).length === 1 ? value['exists'] : undefined
  return typeof exists === 'boolean' ? exists : undefined
}

/** Returns the values of a nested mapping by their dotted paths, as `expect.body` takes them. */
export const flattenFields = (value: JsonValue, path: string): readonly (readonly [string, JsonValue])[] =>
  isJsonObject(value) &&
  readExists(value) === undefined &&
  Object.keys(value).length > 0 &&
  Object.keys(value).every((key) => !key.includes('.'))
    ? Object.entries(value).flatMap(([key, inner]) => flattenFields(inner, `${path}.${key}`))
    : [[path, value]]
