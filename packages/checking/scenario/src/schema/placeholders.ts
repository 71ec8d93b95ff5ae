/**
 * `${name}` in paths, queries, bodies and expected bodies: a value from `values` or saved by an earlier request.
 * `$${name}` is the literal text `${name}`.
 */

import { getOrCreate, isMapping, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { RequestTemplate } from '../model/request-template.ts'

const PLACEHOLDER = /\$(\$?)\{([A-Za-z0-9][A-Za-z0-9_-]*)\}/g
const WHOLE_PLACEHOLDER = /^\$\{([A-Za-z0-9][A-Za-z0-9_-]*)\}$/

/** Returns the names of all placeholders in a value, in order and with duplicates. */
export function placeholdersIn(value: JsonValue): string[] {
  if (typeof value === 'string') {
    if (!value.includes('${')) return []
    return [...value.matchAll(PLACEHOLDER)].flatMap(([, escaped, name]) =>
      escaped === '' && name !== undefined ? [name] : [],
    )
  }
  if (isList(value)) return value.flatMap(placeholdersIn)
  return isMapping(value) ? Object.values(value).flatMap(placeholdersIn) : []
}

export interface NameUse {
  readonly name: string
  readonly where: 'path' | 'query' | 'body' | 'token' | 'index' | 'expect'
}

/** Returns the saved names that a request and its expected response use, with duplicates. */
export function namesUsedBy({ path, query, body, token, index, expect }: RequestTemplate): NameUse[] {
  const uses = (where: NameUse['where'], names: readonly string[]): NameUse[] => names.map((name) => ({ name, where }))
  const wanted = (expect?.body ?? []).flatMap((item) => (item.is === 'equal' ? placeholdersIn(item.to) : []))
  return [
    ...uses('path', placeholdersIn(path)),
    ...uses('query', placeholdersIn(query)),
    ...uses('body', placeholdersIn(body)),
    ...uses('token', token.kind === 'saved' ? [token.name] : []),
    ...uses('index', index),
    ...uses('expect', wanted),
  ]
}

/** Caches the names that each request uses, because clients send the same few requests thousands of times. */
const distinctNames = new WeakMap<RequestTemplate, readonly string[]>()

export function unsavedNames(request: RequestTemplate, saved: ReadonlyMap<string, JsonValue>): readonly string[] {
  const names = getOrCreate(distinctNames, request, () => [...new Set(namesUsedBy(request).map(({ name }) => name))])
  return names.filter((name) => !saved.has(name))
}

/** This name is reserved: in a flow, `${session}` is the name of the job's session. */
export const SESSION_NAME = 'session'

/** Replaces all names in a text. Throws if one is not saved, so check the request with `unsavedNames` first. */
export function fillPlaceholders(text: string, saved: ReadonlyMap<string, JsonValue>): string {
  if (!text.includes('${')) return text
  return text.replace(PLACEHOLDER, (_, escaped: string, name: string) => {
    if (escaped !== '') return `\${${name}}`
    const value = savedValue(saved, name)
    return typeof value === 'string' ? value : JSON.stringify(value)
  })
}

/** Replaces all names in a value. A text that is only `${name}` becomes the saved value, which need not be text. */
export function fillValue(value: JsonValue, saved: ReadonlyMap<string, JsonValue>): JsonValue {
  if (typeof value === 'string') {
    if (!value.includes('${')) return value
    const name = WHOLE_PLACEHOLDER.exec(value)?.[1]
    return name === undefined ? fillPlaceholders(value, saved) : savedValue(saved, name)
  }
  if (isList(value)) return value.map((item) => fillValue(item, saved))
  return value === null || typeof value !== 'object' ? value : fillObject(value, saved)
}

export function fillObject(value: JsonObject, saved: ReadonlyMap<string, JsonValue>): JsonObject {
  // Copy and overwrite, because `Object.fromEntries` takes several times as long. In a copy, `__proto__` is an ordinary
  // key.
  const filled = { ...value }
  for (const key in value) filled[key] = fillValue(value[key] ?? null, saved)
  return filled
}

/** Returns the text from which `fillPlaceholders` makes exactly `text`. */
export const escapePlaceholders = (text: string): string => text.replace(PLACEHOLDER, (found) => `$${found}`)

export const escapeObject = (value: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, escapeValue(inner)]))

function escapeValue(value: JsonValue): JsonValue {
  if (typeof value === 'string') return escapePlaceholders(value)
  if (isList(value)) return value.map(escapeValue)
  return value === null || typeof value !== 'object' ? value : escapeObject(value)
}

function savedValue(saved: ReadonlyMap<string, JsonValue>, name: string): JsonValue {
  const value = saved.get(name)
  if (value === undefined) throw new Error(`"${name}" is not saved: save it in an earlier step`)
  return value
}

const isList = (value: JsonValue): value is readonly JsonValue[] => Array.isArray(value)
