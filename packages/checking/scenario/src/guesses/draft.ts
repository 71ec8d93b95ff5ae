/**
 * A copy of an invalid file, in which guesses are corrected. Each correction is reported at the user's own line.
 * The copy is then validated, so that one round of errors also shows the problems behind the guesses.
 */

import { getOrCreate, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Finding, Path } from '../problems/problem.ts'
import { formatEntries } from '../problems/format-value.ts'

export class Draft {
  readonly findings: Finding[] = []
  readonly file: JsonValue
  /** A value that comes from `--set` is left alone, because its error must name another path of `--set`. */
  readonly isSet: (path: Path) => boolean
  /** The written path of each mapping and list that the user wrote. */
  readonly #origins = new WeakMap<object, Path>()
  /** The written paths of the keys that corrections have added to a mapping. */
  readonly #addedKeys = new WeakMap<object, Map<string, Path>>()

  constructor(written: JsonValue, isSet: (path: Path) => boolean) {
    this.isSet = isSet
    this.file = this.#copy(written, [])
  }

  #copy(value: JsonValue, path: Path): JsonValue {
    if (value === null || typeof value !== 'object') return value
    const copy = isJsonObject(value)
      ? Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, this.#copy(inner, [...path, key])]))
      : value.map((item, at) => this.#copy(item, [...path, at]))
    this.#origins.set(copy, path)
    return copy
  }

  /** Returns the written path of a key, or `fallback` if a correction has created the key's whole mapping. */
  locate(parent: object, key: string | number, fallback: Path): Path {
    const child: unknown = Object.hasOwn(parent, key) ? Reflect.get(parent, key) : undefined
    const own = typeof child === 'object' && child !== null ? this.#origins.get(child) : undefined
    const origin = this.#origins.get(parent)
    return own ?? this.#addedKeys.get(parent)?.get(String(key)) ?? (origin === undefined ? fallback : [...origin, key])
  }

  /** Returns the path in the written file from which a path in the corrected file comes. */
  findWritten(path: Path): Path {
    let [value, written]: [unknown, Path] = [this.file, []]
    for (const key of path) {
      const parent = typeof value === 'object' ? value : null
      written = parent === null ? [...written, key] : this.locate(parent, key, written)
      value = parent === null ? undefined : Reflect.get(parent, key)
    }
    return written
  }

  /** Adds entries to a mapping, and to the mappings in it that have the same keys. */
  merge(mapping: JsonObject, entries: JsonObject, from: Path): void {
    for (const [key, value] of Object.entries(entries)) {
      const old = Object.hasOwn(mapping, key) ? mapping[key] : undefined
      if (isJsonObject(old) && isJsonObject(value)) this.merge(old, value, from)
      else {
        Object.defineProperty(mapping, key, { value, enumerable: true, writable: true, configurable: true })
        this.noteOrigin(mapping, key, from)
      }
    }
  }

  noteOrigin(mapping: JsonObject, key: string, from: Path): void {
    getOrCreate(this.#addedKeys, mapping, () => new Map<string, Path>()).set(key, from)
  }
}

const canMerge = (mapping: JsonObject, entries: JsonObject): boolean =>
  Object.entries(entries).every(([key, value]) => {
    const old = Object.hasOwn(mapping, key) ? mapping[key] : undefined
    return old === undefined || (isJsonObject(old) && isJsonObject(value) && canMerge(old, value))
  })

/** What to write in place of a key. */
export interface Correction {
  readonly entries: JsonObject
  readonly advice: string
  /** The other keys of the mapping that the entries replace. */
  readonly replaces?: readonly string[]
}

export const write = (entries: JsonObject, remark: string = ''): Correction => ({
  entries,
  advice: `write \`${formatEntries(entries)}\`${remark}`,
})

/** The key is left out of the corrected file. */
export const advise = (advice: string): Correction => ({ entries: {}, advice })

export const renameTo = (key: string, value: JsonValue): Correction => ({
  entries: { [key]: value },
  advice: `rename it to \`${key}\``,
})

/** Returns undefined if the value is not the guess that the rule knows. */
type Rule = (value: JsonValue, key: string) => Correction | undefined

/** One mapping of a draft. */
export class Mapping {
  readonly value: JsonObject
  readonly #draft: Draft
  readonly #path: Path

  constructor(draft: Draft, value: JsonObject, path: Path) {
    this.#draft = draft
    this.value = value
    this.#path = path
  }

  has(key: string): boolean {
    return Object.hasOwn(this.value, key)
  }

  /** Returns the value of the first of these keys that the mapping has. */
  get(...keys: readonly string[]): JsonValue | undefined {
    const key = keys.find((one) => this.has(one))
    return key === undefined ? undefined : this.value[key]
  }

  child(key: string): Mapping | undefined {
    const value = this.get(key)
    return isJsonObject(value) ? new Mapping(this.#draft, value, this.#locate(key)) : undefined
  }

  /** Returns the mappings in the list or the mapping at `key`. */
  children(key: string): readonly Mapping[] {
    const parent = this.get(key)
    if (parent === null || typeof parent !== 'object') return []
    return Object.entries<JsonValue>({ ...(parent as JsonObject) }).flatMap(([name, value]) =>
      isJsonObject(value) ? new Mapping(this.#draft, value, this.#draft.locate(parent, name, this.#locate(key))) : [],
    )
  }

  /** Corrects those of these keys that the mapping has. No valid file may have them here. */
  correctKeys(keys: readonly string[], rule: Rule): void {
    for (const key of keys) this.#correct(key, rule, 'key')
  }

  /** Corrects the value of a key that the mapping may have. The rule must return undefined for every valid value. */
  correctValue(key: string, rule: Rule): void {
    this.#correct(key, rule, 'value')
  }

  rename(keys: readonly string[], to: string, accepts: (value: JsonValue) => boolean = () => true): void {
    this.correctKeys(keys, (value) => (accepts(value) && !this.has(to) ? renameTo(to, value) : undefined))
  }

  /** Moves the entries of the mappings at these keys up into this mapping, whose own key is `name`. */
  flatten(keys: readonly string[], name: string): void {
    for (const key of keys) {
      const inner = this.child(key)
      if (inner === undefined) continue
      const moved = Object.keys(inner.value).map((one) => [one, inner.#locate(one)] as const)
      this.correctKeys([key], () => ({ entries: inner.value, advice: `move its keys up into \`${name}\`` }))
      if (!this.has(key)) for (const [one, from] of moved) this.#draft.noteOrigin(this.value, one, from)
    }
  }

  /** Replaces the items of a list for which `rule` returns a mapping. */
  correctItems(key: string, rule: (item: JsonValue) => JsonObject | undefined): void {
    const list = this.get(key)
    if (!Array.isArray(list)) return
    for (const [at, item] of (list as readonly JsonValue[]).entries()) {
      const right = rule(item)
      if (right === undefined) continue
      this.#report(this.#draft.locate(list, at, this.#locate(key)), 'value', `write \`{ ${formatEntries(right)} }\``)
      list[at] = right
    }
  }

  /** Reports a problem at a key, and adds `entries` to `target`. */
  report(key: string, message: string, entries: JsonObject = {}, target: Mapping = this): void {
    const path = this.#locate(key)
    this.#report(path, 'value', message)
    this.#draft.merge(target.value, entries, path)
  }

  #correct(key: string, rule: Rule, at: Finding['at']): void {
    const [value, path] = [this.get(key), this.#locate(key)]
    const correction = value === undefined || this.#draft.isSet(path) ? undefined : rule(value, key)
    if (correction === undefined) return
    const { entries, replaces = [], advice } = correction
    const removed = [key, ...replaces]
    const kept = Object.fromEntries(Object.entries(this.value).filter(([name]) => !removed.includes(name)))
    if (!canMerge(kept, entries)) return
    for (const name of removed) Reflect.deleteProperty(this.value, name)
    this.#draft.merge(this.value, entries, path)
    const others = replaces.length === 0 ? '' : `, in place of ${removed.map((name) => `\`${name}\``).join(' and ')}`
    this.#report(path, at, `${at === 'key' ? `unknown key "${key}": ` : ''}${advice}${others}`)
  }

  #locate(key: string): Path {
    return this.#draft.locate(this.value, key, this.#path)
  }

  #report(path: Path, at: Finding['at'], message: string): void {
    this.#draft.findings.push({ path, at, message, suggestion: null })
  }
}
