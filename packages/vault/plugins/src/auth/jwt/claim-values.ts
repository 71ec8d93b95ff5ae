/** Reads claims, as loosely as Vault does. */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'

/** Returns a claim by its name or by a JSON pointer such as `/user/name`. A claim that is null counts as missing. */
export function claimAt(claims: JsonObject, name: string): JsonValue | undefined {
  if (!name.startsWith('/')) return fieldOf(claims, name)
  let value: JsonValue | undefined = claims
  for (const part of name.slice(1).split('/')) {
    const key = part.replaceAll('~1', '/').replaceAll('~0', '~')
    if (Array.isArray(value)) value = (value as readonly JsonValue[])[Number(key)]
    else value = isJsonObject(value) ? fieldOf(value, key) : undefined
  }
  return value ?? undefined
}

/** Ignores inherited properties such as `constructor`. */
const fieldOf = (object: JsonObject, name: string): JsonValue | undefined =>
  Object.hasOwn(object, name) ? (object[name] ?? undefined) : undefined

export function listOf(value: JsonValue): readonly JsonValue[] | null {
  if (Array.isArray(value)) return value as readonly JsonValue[]
  return value === null || typeof value === 'object' ? null : [value]
}
