/**
 * The applied state of a node: values by the prefix and the name of their key. So a listing reads no other keys, and a
 * million tokens share one copy of their prefixes.
 *
 * Invariants:
 * - It is exactly what the log has made of it.
 * - Values are shared between nodes and never changed.
 */

import type { StoredValue } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { TOKEN_PREFIX } from './keys.ts'

/** A key in two parts, and its value. */
export interface Item<Value = StoredValue> {
  /** The key up to and including its last `/`. */
  readonly prefix: string
  readonly name: string
  readonly value: Value
}

export function itemOf<Value>(key: string, value: Value): Item<Value> {
  const at = key.lastIndexOf('/') + 1
  return { prefix: key.slice(0, at), name: key.slice(at), value }
}

/** What is directly below a prefix. A name that has more below it ends in `/`, and has no value. */
type Names = Map<string, StoredValue | undefined>

export class Store {
  /** A prefix is removed from this map when its last name is deleted. */
  readonly #byPrefix = new Map<string, Names>()
  #size = 0
  /** Gets each key that is read, and the prefix of each listing. `items` and `entries` do not call it. */
  onRead: ((key: string) => void) | null = null

  get size(): number {
    return this.#size
  }

  /** The caller names the type, which follows from the pattern of the key (`keys.ts`). */
  get<T extends StoredValue>(key: string): T | undefined {
    const { prefix, name } = itemOf(key, null)
    return this.getIn(prefix, name)
  }

  /** Like `get`, but faster, because the key is already split. `name` must not contain a `/`. */
  getIn<T extends StoredValue>(prefix: string, name: string): T | undefined {
    this.onRead?.(prefix + name)
    return this.#byPrefix.get(prefix)?.get(name) as T | undefined
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  /**
   * Returns a function that tests whether a name exists below a prefix, valid until the store changes. The function
   * needs no map lookup for names that are tested in the order in which they were written.
   */
  searchInOrder(prefix: string): (name: string) => boolean {
    this.onRead?.(prefix)
    const names: Names = this.#byPrefix.get(prefix) ?? new Map<string, StoredValue>()
    const inOrder = names.keys()
    let next = inOrder.next().value
    return (name) => {
      if (name !== next) return names.has(name)
      next = inOrder.next().value
      return true
    }
  }

  /** The names directly below a prefix, sorted. */
  list(prefix: string): readonly string[] {
    return this.listSome(prefix, Number.POSITIVE_INFINITY)
  }

  /** At most `limit` of the names directly below a prefix: a deletion in slices needs no complete list. */
  listSome(prefix: string, limit: number): readonly string[] {
    const some: string[] = []
    this.onRead?.(prefix)
    for (const name of this.#byPrefix.get(prefix)?.keys() ?? []) if (some.push(name) >= limit) break
    return some.sort()
  }

  /** At most `limit` keys at any depth below a prefix. */
  keysUnder(prefix: string, limit: number): readonly string[] {
    const keys: string[] = []
    // Clients choose how deep their paths are, so this does not recurse.
    const left: (readonly [prefix: string, name: string])[] = [['', prefix]]
    for (let next = left.pop(); next !== undefined && keys.length < limit; next = left.pop()) {
      const path = next[0] + next[1]
      if (!next[1].endsWith('/')) keys.push(path)
      else for (const name of this.listSome(path, limit - keys.length).toReversed()) left.push([path, name])
    }
    return keys
  }

  /** The number of names directly below a prefix. */
  count(prefix: string): number {
    this.onRead?.(prefix)
    return this.#byPrefix.get(prefix)?.size ?? 0
  }

  /** Everything at any depth below a prefix. The store may change while the caller iterates. */
  *itemsUnder<T extends StoredValue>(top: string): Generator<Item<T>> {
    const prefixes = [top]
    for (const prefix of prefixes) {
      this.onRead?.(prefix)
      for (const [name, value] of this.#byPrefix.get(prefix) ?? []) {
        if (value === undefined) prefixes.push(prefix + name)
        else yield { prefix, name, value: value as T }
      }
    }
  }

  /**
   * All keys and values. The store may change while the caller iterates. Tokens come first, so that a node that loads
   * them can share their ids (`compact-tokens.ts`).
   */
  *items(): Generator<Item> {
    yield* this.#itemsIn(TOKEN_PREFIX)
    for (const prefix of this.#byPrefix.keys()) if (prefix !== TOKEN_PREFIX) yield* this.#itemsIn(prefix)
  }

  /** Like `items`, but yields each key as one string. */
  *entries(): Generator<[string, StoredValue]> {
    for (const { prefix, name, value } of this.items()) yield [prefix + name, value]
  }

  applyChange({ key, value }: KeyChange): void {
    this.put(itemOf(key, value))
  }

  /** Stores a value, or deletes the key if the value is null. Returns the previous value, or null. */
  put({ prefix, name, value }: Item<StoredValue | null>): StoredValue | null {
    const names = this.#byPrefix.get(prefix)
    const before = names?.get(name) ?? null
    if (value !== null) {
      const into = names ?? this.#addPrefix(prefix)
      into.set(name, value)
      if (before === null) this.#size += 1
    } else if (names?.delete(name) === true) {
      this.#size -= 1
      if (names.size === 0) this.#removePrefix(prefix)
    }
    return before
  }

  /** Like `put`, but saves a lookup because it does not return the previous value. */
  setIn(prefix: string, name: string, value: StoredValue): void {
    const names = this.#byPrefix.get(prefix) ?? this.#addPrefix(prefix)
    const { size } = names
    this.#size += names.set(name, value).size - size
  }

  /** Replaces the contents with those of another store. The two stores share only their values. */
  copyFrom(other: Store): void {
    this.clear()
    for (const [prefix, names] of other.#byPrefix) this.#byPrefix.set(prefix, new Map(names))
    this.#size = other.#size
  }

  clear(): void {
    this.#byPrefix.clear()
    this.#size = 0
  }

  *#itemsIn(prefix: string): Generator<Item> {
    for (const [name, value] of this.#byPrefix.get(prefix) ?? []) if (value !== undefined) yield { prefix, name, value }
  }

  #addPrefix(added: string): Names {
    const names: Names = new Map()
    this.#byPrefix.set(added, names)
    for (let path = added; path !== '';) {
      const { prefix, name } = splitPrefix(path)
      const above = this.#byPrefix.get(prefix)
      if (above !== undefined) {
        above.set(name, undefined)
        break
      }
      this.#byPrefix.set(prefix, new Map([[name, undefined]]))
      path = prefix
    }
    return names
  }

  #removePrefix(removed: string): void {
    for (let path = removed; this.#byPrefix.get(path)?.size === 0;) {
      this.#byPrefix.delete(path)
      const { prefix, name } = splitPrefix(path)
      this.#byPrefix.get(prefix)?.delete(name)
      path = prefix
    }
  }
}

/** Splits `a/b/` into the prefix `a/` and the name `b/`. */
function splitPrefix(path: string): Pick<Item, 'prefix' | 'name'> {
  const { prefix } = itemOf(path.slice(0, -1), null)
  return { prefix, name: path.slice(prefix.length) }
}
