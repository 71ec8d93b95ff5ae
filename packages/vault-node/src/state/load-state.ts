/** The state of a node on its way to a disk and back, with tokens in one piece: most of a large state is tokens. */

import type { StoredValue } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { type AccessorEntry, type TokenEntry } from '../records/token-entry.ts'
import { findStoredToken, type TokenModel, type WholeToken } from '../records/whole-token.ts'
import { ACCESSOR_PREFIX, childPrefix, leasePrefix, TOKEN_PREFIX } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'
import { applyChange } from './apply-change.ts'
import type { NodeState } from './node-state.ts'
import { TokenBacklog, type ReadTokens } from './token-backlog.ts'

export interface StateLoader {
  change(change: KeyChange): void
  /** The same as their changes, but an expired token is only deleted after `continueLoading` has reached it. */
  addTokens(tokens: readonly WholeToken[], readAgain: ReadTokens): void
}

/** For a node that does not run yet. */
export function createStateLoader(node: NodeState): StateLoader {
  const backlog = new TokenBacklog(node)
  node.store.backlog = backlog
  return {
    change: (change) => void applyChange(node, change),
    addTokens: (tokens, readAgain) => backlog.add(tokens, readAgain),
  }
}

/** Tokens that are loaded between two requests, with the rest of their last group. */
const SLICE_TOKENS = 256

/** Puts more of the tokens from the disk into the store. Returns whether some are left. */
export function continueLoading({ store }: NodeState): boolean {
  store.backlog?.loadSome(SLICE_TOKENS)
  if (store.backlog?.size === 0) store.backlog = null
  return store.backlog !== null
}

/** Null stands for a key that came with its token, so that the caller can pause between any two keys. */
export type StatePart = WholeToken | readonly [string, StoredValue] | null

/** Like `store.entries()`. A key that changes meanwhile may have its earlier value, or be missing. */
export function* listStateParts(store: Store): Generator<StatePart> {
  /** The tokens that were listed in one piece, by their salted ids. */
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
