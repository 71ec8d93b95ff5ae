/**
 * Finds and replaces the values that stand where a scenario or a configuration can hold a secret. Only the place of a
 * value decides, and never its text (docs/reference/json.md#secrets).
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { readYamlDocuments } from '@fourtwelve/text/yaml'
import { isAlias, isMap, isScalar, isSeq, type Scalar } from 'yaml'
import type { Setting } from './set-value.ts'
import { readYaml } from './yaml-source.ts'

export type SecretValue = string | number
/** Returns the value that takes the place of `value`. `place` has the keys that lead to it from the top of the file. */
export type ReplaceSecret = (value: SecretValue, place: readonly string[]) => SecretValue

const CREDENTIAL_KEYS: ReadonlySet<string> = new Set(['password', 'secret_id'])
/** `matches` is the other form of an expected body. */
const REQUEST_DATA_KEYS: ReadonlySet<string> = new Set(['body', 'query', 'matches'])

/** Takes the keys of a value in a file, or in a parsed scenario. Requests may be nested to any depth. */
export function isSecretPlace([top, second, ...rest]: readonly string[]): boolean {
  if (top === 'values' || (top === 'given' && second === 'secrets')) return true
  if (top === 'given' && second !== 'requests') return rest.slice(1).some((key) => CREDENTIAL_KEYS.has(key))
  // The key after `steps` or `clients` can be a name that the user has chosen, and so can the key after `save`.
  const hasRequests = top === 'given' || top === 'steps' || top === 'clients'
  return hasRequests && rest.some((key, at) => REQUEST_DATA_KEYS.has(key) && rest[at - 1] !== 'save')
}

/** Matches the paths of `--set` at which a mapping or a list can contain a secret place. */
const PARENT_PATH = /^(?:given(?!\.policies)|steps|clients(?:\.[^.]+)?$|clients\.[^.]+\.flow)/

/** Returns the setting with its secrets replaced, or the same setting if it has none. */
export function replaceInSetting(setting: Setting, replace: ReplaceSecret): Setting {
  const [path, text] = setting
  const keys = path.split('.')
  const isSecret = isSecretPlace(keys)
  if (text.trim() === '' || !(isSecret || PARENT_PATH.test(path))) return setting
  const read = readYaml(text, path)
  if ('problems' in read) return [path, String(replace(text, keys))]
  // A value at a secret place is always written anew, because YAML takes a password such as `#a1` for a comment.
  let hasSecret = isSecret
  const visit = (value: JsonValue, place: readonly string[]): JsonValue => {
    if (isJsonObject(value))
      return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, visit(inner, [...place, key])]))
    if (Array.isArray(value)) return value.map((item: JsonValue, at) => visit(item, [...place, String(at)]))
    if (!isSecretValue(value) || !isSecretPlace(place)) return value
    hasSecret = true
    return replace(value, place)
  }
  const json = JSON.stringify(visit(read.value, keys))
  return hasSecret ? [path, json.replace(/^"([A-Z]+-\d+)"$/, '$1')] : setting
}

/** Replaces the secrets in the text of a file. All else stays as it is written, including comments. */
export function replaceInFile(text: string, replace: ReplaceSecret): string {
  const [read] = readYamlDocuments(text, { schema: 'core' })
  if (read === undefined || 'excess' in read) return text
  const changes = new Map<Scalar, SecretValue>()
  const visit = (node: unknown, place: readonly string[]): void => {
    if (isAlias(node)) visit(read.targets.get(node), place)
    else if (isSeq(node)) for (const [at, item] of node.items.entries()) visit(item, [...place, String(at)])
    else if (isMap(node)) for (const { key, value } of node.items) visit(value, [...place, String(key)])
    else if (isScalar(node) && isSecretValue(node.value) && isSecretPlace(place)) {
      const replaced = replace(node.value, place)
      if (replaced !== node.value) changes.set(node, replaced)
    }
  }
  visit(read.document.contents, [])
  const edits = Array.from(changes, ([{ range }, value]) => ({ start: range?.[0] ?? 0, end: range?.[1] ?? 0, value }))
  let [result, done] = ['', 0]
  for (const { start, end, value } of edits.toSorted((a, b) => a.start - b.start)) {
    result += text.slice(done, start) + JSON.stringify(value)
    // A block scalar ends with line breaks, which must stay.
    done = start + text.slice(start, end).trimEnd().length
  }
  return result + text.slice(done)
}

const isSecretValue = (value: unknown): value is SecretValue =>
  typeof value === 'number' || (typeof value === 'string' && value !== '')
