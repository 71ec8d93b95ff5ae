/** JSON, and the order of keys in the bodies that Vault sends. */

export type JsonValue = null | boolean | number | string | readonly JsonValue[] | JsonObject
export interface JsonObject {
  readonly [key: string]: JsonValue
}

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
export const isJsonObject = (value: JsonValue | undefined): value is JsonObject => isMapping(value)

/** Matches an escape in JSON: a surrogate pair, a lone surrogate (captured), or the start of any other escape. */
const ESCAPE = /\\(?:u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|(u[dD][89a-fA-F][\da-fA-F]{2})|.)/g

/**
 * Replaces escaped lone surrogates with U+FFFD, as Go does. UTF-8 cannot encode them, so the disk and the standbys
 * would otherwise get different text than the client.
 */
const withoutLoneSurrogates = (json: string): string =>
  json.includes('\\u') ? json.replace(ESCAPE, (escape, lone) => (lone === undefined ? escape : '\ufffd')) : json

/** Parses JSON as Go does. Returns undefined for a text that is not JSON. */
export function parseJson(text: string): JsonValue | undefined {
  try {
    return JSON.parse(withoutLoneSurrogates(text)) as JsonValue
  } catch {
    return undefined
  }
}

export function parseJsonObject(text: string): JsonObject | null {
  const value = parseJson(text)
  return isJsonObject(value) ? value : null
}

const NOTHING: JsonObject = {}

/** `asObject`, `asList`, `asText` and `textsOf` return an empty value if theirs is missing or has another type. */
export const asObject = (value: JsonValue | undefined): JsonObject => (isJsonObject(value) ? value : NOTHING)
export const asList = (value: JsonValue | undefined): readonly JsonValue[] => (Array.isArray(value) ? value : [])
export const asText = (value: unknown): string => (typeof value === 'string' ? value : '')
export const textsOf = (value: JsonValue | undefined): readonly string[] =>
  asList(value).filter((text) => typeof text === 'string')

/** The body with its keys in Vault's order: `data` and the metadata of a token are sorted, as Go prints maps. */
export function orderKeys(body: JsonObject): JsonObject {
  const { data, auth } = body
  const ordered: Record<string, JsonValue> = { ...body }
  if (isJsonObject(data)) ordered['data'] = sortKeys(data)
  if (isJsonObject(auth) && isJsonObject(auth['metadata']))
    ordered['auth'] = { ...auth, metadata: sortKeys(auth['metadata']) }
  return ordered
}

/** Compares two values at every depth. The order of a list matters, but the order of an object's keys does not. */
export const isEqualJson = (a: JsonValue, b: JsonValue): boolean =>
  JSON.stringify(sorted(a)) === JSON.stringify(sorted(b))

/** Sorts keys at every depth. */
export const sortKeys = (value: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, sorted(value[key] ?? null)]),
  )

const sorted = (value: JsonValue): JsonValue =>
  Array.isArray(value) ? value.map(sorted) : isJsonObject(value) ? sortKeys(value) : value
