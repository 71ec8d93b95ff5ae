/**
 * Loads a node's state from disk, and lists it for saving. Each token is handled as one unit instead of as its separate
 * storage keys, because most of a large state consists of tokens.
 */

import type { StoredValue } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { CHILD_ENTRY, type AccessorEntry, type TokenEntry } from '../records/token-entry.ts'
import {
  findStoredToken,
  toTokenEntry,
  toTokenLease,
  type TokenModel,
  type WholeToken,
} from '../records/whole-token.ts'
import { ACCESSOR_PREFIX, childPrefix, leasePrefix, TOKEN_PREFIX } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'
import { applyChange } from './apply-change.ts'
import type { NodeState } from './node-state.ts'

export interface StateLoader {
  change(change: KeyChange): void
  /**
   * Adds all storage keys of a token. This has the same effect as calling `change` for each, but is faster. The token's
   * IDs must not be slices of a longer string, which they would keep in memory.
   */
  addToken(token: WholeToken): void
}

/**
 * The values that are computed once for all tokens with the same model (the template of a token's entry and lease), and
 * shared between them.
 */
interface Shared {
  readonly given: TokenModel
  readonly model: TokenModel
  readonly children: string | null
  readonly leases: string
}

interface LoadedToken extends WholeToken {
  readonly shared: Shared
}

/** The maximum number of loaded tokens that are collected before they are stored as one batch. */
const BATCH_MAX = 8_192

/**
 * Calls `load` with a loader that fills the node's state, and returns what `load` returns. Use it only on a node that
 * has not started: it does not schedule the expiry of leases, which the node does when it becomes active.
 */
export function loadNodeState<Result>(node: NodeState, load: (loader: StateLoader) => Result): Result {
  const batch: LoadedToken[] = []
  let shared: Shared | null = null
  const flush = (): void => storeTokens(node.store, batch.splice(0))
  const result = load({
    change(change) {
      if (batch.length > 0) flush()
      applyChange(node, change)
    },
    addToken({ model, saltedId, accessor, creationTime }) {
      if (shared?.given !== model) shared = shareModel(node, model)
      batch.push({ shared, model: shared.model, saltedId, accessor, creationTime })
      if (batch.length >= BATCH_MAX) flush()
    },
  })
  flush()
  return result
}

/**
 * Stores a batch of tokens. It writes one kind of key for all tokens before the next kind, so that the table for each
 * prefix stays in the CPU cache.
 */
function storeTokens(store: Store, tokens: readonly LoadedToken[]): void {
  for (const { accessor, saltedId } of tokens) store.setIn(ACCESSOR_PREFIX, accessor, { saltedId })
  for (const { shared, saltedId } of tokens)
    if (shared.children !== null) store.setIn(shared.children, saltedId, CHILD_ENTRY)
  // The entry and the lease are created together so that they share one copy of the creation time, which V8 stores as a
  // heap object.
  for (const { shared, model, saltedId, accessor, creationTime } of tokens) {
    const token = { model, saltedId, accessor, creationTime }
    store.setIn(TOKEN_PREFIX, saltedId, toTokenEntry(token))
    store.setIn(shared.leases, saltedId, toTokenLease(token))
  }
}

function shareModel({ compactor }: NodeState, given: TokenModel): Shared {
  const model = compactor?.compactModel(given) ?? given
  const [{ parent, path }] = model
  return { given, model, children: parent === '' ? null : childPrefix(parent), leases: leasePrefix(path) }
}

/**
 * One piece of a node's state: a whole token, or a key with its value. Null stands for a key that was already listed as
 * part of its token, and gives the caller a chance to pause at every key.
 */
export type StatePart = WholeToken | readonly [string, StoredValue] | null

/**
 * Lists a store's contents like `store.entries()`, but combines the keys of each token into one part. If a key changes
 * during the iteration, it may be listed with its earlier value or not at all.
 */
export function* listStateParts(store: Store): Generator<StatePart> {
  /** The tokens that were already listed as whole tokens, keyed by their salted IDs. */
  const listed = new Map<string, TokenEntry>()
  let like: TokenModel | null = null
  for (const { prefix, name, value } of store.items()) {
    if (prefix === TOKEN_PREFIX) {
      const token = findStoredToken(store, name, value as TokenEntry, like)
      if (token !== null) listed.set(name, value as TokenEntry)
      like = token?.model ?? like
      yield token ?? [prefix + name, value]
      continue
    }
    const entry = listed.get(prefix === ACCESSOR_PREFIX ? (value as AccessorEntry).saltedId : name)
    const isListed =
      entry !== undefined &&
      (prefix === ACCESSOR_PREFIX
        ? name === entry.accessor
        : prefix === leasePrefix(entry.path) || (entry.parent !== '' && prefix === childPrefix(entry.parent)))
    yield isListed ? null : [prefix + name, value]
  }
}
