/**
 * Keeps a token in under 1 KB. Its four keys and values contain its id six times, and most of its other fields are
 * those of other tokens. Each of these is kept once. See "memory for each token" in `npm run bench`.
 *
 * Invariant: an item and its compact form are equal, so nothing but the memory depends on it.
 */

import type { Lease } from '../records/lease.ts'
import { CHILD_ENTRY, type AccessorEntry, type TokenEntry } from '../records/token-entry.ts'
import type { TokenModel } from '../records/whole-token.ts'
import { ACCESSOR_PREFIX, CHILD_PREFIX, LEASE_PREFIX, TOKEN_PREFIX } from '../storage/keys.ts'
import type { Item, Store } from '../storage/store.ts'

/** The maximum size of each cache of shared strings or lists. A full cache is emptied. */
const SHARED_MAX = 4_096
/** Longer strings are not cached, because clients choose their metadata, and a cached string outlives its token. */
const SHARED_LENGTH_MAX = 256

export class TokenCompactor {
  readonly #store: Store
  readonly #texts = new Map<string, string>()
  readonly #lists = new Map<string, readonly string[]>()
  /** The ids of the token that is being written. They are kept here because its accessor is stored before its entry. */
  #last: Pick<TokenEntry, 'saltedId' | 'accessor'> = { saltedId: '', accessor: '' }

  constructor(store: Store) {
    this.#store = store
  }

  compact(item: Item): Item {
    const { prefix, name, value } = item
    if (prefix === TOKEN_PREFIX) {
      const entry = this.#entry(value as TokenEntry)
      return { prefix: TOKEN_PREFIX, name: reuseOrCopy(entry.saltedId, name), value: entry }
    }
    if (prefix === ACCESSOR_PREFIX) {
      const { saltedId, accessor } = this.#shareIds((value as AccessorEntry).saltedId, name)
      return { prefix: ACCESSOR_PREFIX, name: reuseOrCopy(accessor, name), value: { saltedId } }
    }
    if (prefix.startsWith(CHILD_PREFIX))
      return { prefix: this.#text(prefix), name: this.#shareIds(name).saltedId, value: CHILD_ENTRY }
    if (!prefix.startsWith(LEASE_PREFIX) || (value as Lease).owner !== name) return item
    const owner = this.#shareIds(name).saltedId
    return { prefix: this.#text(prefix), name: owner, value: { ...value, owner } }
  }

  /**
   * Compacts the entry of a `TokenModel`, which is a template for many tokens. The salted id is left empty, because
   * each of those tokens fills in its own.
   */
  compactModel([entry, lease]: TokenModel): TokenModel {
    return [this.#entry(entry, { saltedId: '', accessor: '' }), lease]
  }

  #entry(entry: TokenEntry, { saltedId, accessor } = this.#shareIds(entry.saltedId, entry.accessor)): TokenEntry {
    return {
      ...entry,
      type: this.#text(entry.type),
      namespace: this.#text(entry.namespace),
      saltedId,
      accessor: reuseOrCopy(accessor, entry.accessor),
      parent: this.#text(entry.parent),
      policies: this.#list(entry.policies),
      path: this.#text(entry.path),
      meta: entry.meta && Object.fromEntries(Object.entries(entry.meta).map(([key, text]) => [key, this.#text(text)])),
      displayName: this.#text(entry.displayName),
      entityId: this.#text(entry.entityId),
      boundCidrs: this.#list(entry.boundCidrs),
      role: this.#text(entry.role),
    }
  }

  #shareIds(saltedId: string, accessor = ''): Pick<TokenEntry, 'saltedId' | 'accessor'> {
    if (saltedId === this.#last.saltedId) return this.#last
    const stored = this.#store.getIn<TokenEntry>(TOKEN_PREFIX, saltedId)
    this.#last = stored ?? { saltedId: copyOf(saltedId), accessor: copyOf(accessor) }
    return this.#last
  }

  #text<Text extends string>(text: Text): Text {
    const known = this.#texts.get(text)
    if (known !== undefined) return known as Text
    const copy = copyOf(text)
    return remember(this.#texts, copy, copy) as Text
  }

  #list(list: readonly string[]): readonly string[] {
    const key = list.join()
    const known = this.#lists.get(key)
    // Compare the items too, because a name may contain a comma, so two different lists can have the same key.
    if (known?.length === list.length && known.every((text, at) => text === list[at])) return known
    return remember(this.#lists, copyOf(key), list.map(copyOf))
  }
}

function remember<Value>(shared: Map<string, Value>, key: string, value: Value): Value {
  if (shared.size >= SHARED_MAX) shared.clear()
  if (key.length <= SHARED_LENGTH_MAX) shared.set(key, value)
  return value
}

/**
 * Returns `kept` if it equals `text`, so that the string is in memory only once. Otherwise returns a copy of `text`.
 */
const reuseOrCopy = (kept: string, text: string): string => (kept === text ? kept : copyOf(text))

/** Copies a string, because in V8 a substring keeps its source in memory, such as a whole request or log row. */
export const copyOf = (text: string): string => [text.slice(0, 1), text.slice(1)].join('')
