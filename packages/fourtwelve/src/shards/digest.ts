/** Computes the digests that keep the results of different scenarios from being continued or merged together. */

import { DIGEST_START, isJsonObject, mixText, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'

/** Values with different salts get different digests. A new salt therefore invalidates all saved parts. */
export const digestOf = (value: object, salt: string): string => digestOfJson(JSON.stringify(value), salt)

export const digestOfJson = (json: string, salt: string): string =>
  mixText(DIGEST_START, `${salt} ${json}`).toString(16)

/**
 * Returns what a scenario file states apart from its prose, as the value for a digest. The parsed scenario would not
 * do, because it changes whenever a release adds a key or a default. It only supplies the values of lag traces, which
 * count instead of their paths.
 */
export function identifyScenario(file: JsonObject, parsed: Scenario): object {
  const { question: _, answer: __, ...stated } = file
  return [dropNotesAndPaths(stated), listTraces(parsed)]
}

/** Below these keys, users choose the names, so a `note` or a `file` there is data. */
const DATA_KEYS: ReadonlySet<string> = new Set([
  'given',
  'values',
  'topology',
  'body',
  'query',
  'headers',
  'save',
  'expect',
])

function dropNotesAndPaths(value: JsonValue): JsonValue {
  if (!isJsonObject(value)) return Array.isArray(value) ? value.map(dropNotesAndPaths) : value
  const dropped = value['dist'] === 'trace' ? ['note', 'file'] : ['note']
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => !dropped.includes(key))
      .map(([key, inner]) => [key, DATA_KEYS.has(key) ? inner : dropNotesAndPaths(inner)]),
  )
}

function listTraces(value: unknown): readonly object[] {
  if (typeof value !== 'object' || value === null) return []
  return 'dist' in value && value.dist === 'trace' ? [value] : Object.values(value).flatMap(listTraces)
}
