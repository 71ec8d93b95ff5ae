/**
 * Represents the accessor, parent index, entry and lease of a service token as one value, for a runtime that stores or
 * loads many. Tokens of one client differ only in their ids and creation time, so they share the rest as a model.
 *
 * Invariant: stored data becomes a `WholeToken` only if `listTokenChanges` reproduces that data exactly.
 */

import { type Change, type Micros, type StoredValue, type WalEntry } from '@fourtwelve/protocol'
import { ACCESSOR_PREFIX, accessorKey, childPrefix, leaseKey, leasePrefix, tokenKey } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'
import type { Lease } from './lease.ts'
import { CHILD_ENTRY, type TokenEntry } from './token-entry.ts'

/** The entry and lease of one token, as a template for tokens that differ only in their ids and creation time. */
export type TokenModel = readonly [entry: TokenEntry, lease: Lease]

export interface WholeToken {
  readonly model: TokenModel
  readonly saltedId: string
  readonly accessor: string
  readonly creationTime: Micros
}

export const toTokenEntry = ({ model, saltedId, accessor, creationTime }: WholeToken): TokenEntry => ({
  ...model[0],
  saltedId,
  accessor,
  creationTime,
})

export function toTokenLease({ model: [, lease], saltedId, creationTime }: WholeToken): Lease {
  // `micros` is not used here because it can throw, and a restored snapshot may contain any value.
  const expireTime =
    lease.expireTime === null ? null : ((lease.expireTime + (creationTime - lease.issueTime)) as Micros)
  return { ...lease, owner: saltedId, issueTime: creationTime, expireTime }
}

/**
 * Returns a token's four writes in the order of `mintToken`. An orphan has only three, because it has no parent index.
 */
export function listTokenChanges(token: WholeToken): readonly (Change & { readonly value: StoredValue })[] {
  const { saltedId, accessor } = token
  const [{ parent, path }] = token.model
  const changes = [localChange(accessorKey(accessor), { saltedId })]
  if (parent !== '') changes.push(localChange(childPrefix(parent) + saltedId, CHILD_ENTRY))
  changes.push(localChange(tokenKey(saltedId), toTokenEntry(token)))
  changes.push(localChange(leaseKey(path, saltedId), toTokenLease(token)))
  return changes
}

const localChange = (key: string, value: StoredValue): Change & { readonly value: StoredValue } => ({
  scope: 'local',
  namespace: '',
  key,
  value,
})

export const countTokenKeys = ({ model: [entry] }: WholeToken): number => (entry.parent === '' ? 3 : 4)

/**
 * Returns the token that the entries starting at `at` create, or null if they do something else. Reuses the model
 * `like` if it fits.
 */
export function findCreatedToken(entries: readonly WalEntry[], at: number, like: TokenModel | null): WholeToken | null {
  const first = entries[at]
  if (first?.changes[0]?.key.startsWith(ACCESSOR_PREFIX) !== true) return null
  const valueAt = (offset: number): StoredValue | undefined => entries[at + offset]?.changes[0]?.value ?? undefined
  const entryAt = isSame(valueAt(1), CHILD_ENTRY) ? 2 : 1
  const token = toWholeToken(valueAt(entryAt), valueAt(entryAt + 1), like)
  if (token?.creationTime !== first.time || countTokenKeys(token) !== entryAt + 2) return null
  const { saltedId, accessor } = token
  const [{ parent, path }] = token.model
  const writes = (offset: number, key: string): boolean => {
    const entry = entries[at + offset]
    if (entry?.term !== first.term || entry.time !== first.time || entry.request !== first.request) return false
    const change = entry.changes[0]
    return entry.changes.length === 1 && change?.key === key && change.scope === 'local' && change.namespace === ''
  }
  const isWhole =
    writes(0, accessorKey(accessor)) &&
    isSame(valueAt(0), { saltedId }) &&
    (parent === '' || writes(1, childPrefix(parent) + saltedId)) &&
    writes(entryAt, tokenKey(saltedId)) &&
    writes(entryAt + 1, leaseKey(path, saltedId))
  return isWhole ? token : null
}

/** Returns a stored token, or null if its keys do not form a `WholeToken`. Reuses the model `like` if it fits. */
export function findStoredToken(
  store: Store,
  saltedId: string,
  entry: TokenEntry,
  like: TokenModel | null,
): WholeToken | null {
  const token = toWholeToken(entry, store.getIn(leasePrefix(entry.path), saltedId), like)
  const isWhole =
    token?.saltedId === saltedId &&
    isSame(store.getIn(ACCESSOR_PREFIX, entry.accessor), { saltedId }) &&
    (entry.parent === '' || isSame(store.getIn(childPrefix(entry.parent), saltedId), CHILD_ENTRY))
  return isWhole ? token : null
}

function toWholeToken(
  entry: Partial<TokenEntry> | undefined,
  lease: Partial<Lease> | undefined,
  like: TokenModel | null,
): WholeToken | null {
  if (entry === undefined || lease === undefined) return null
  const { saltedId, accessor, creationTime, parent, path } = entry
  if (!isName(saltedId) || !isName(accessor) || !isName(parent) || typeof path !== 'string') return null
  if (typeof creationTime !== 'number') return null
  const fit = (model: TokenModel): WholeToken | null => {
    const token = { model, saltedId, accessor, creationTime }
    return isSame(toTokenEntry(token), entry) && isSame(toTokenLease(token), lease) ? token : null
  }
  return (like && fit(like)) ?? fit([entry as TokenEntry, lease as Lease])
}

/** Returns whether the value can be the last segment of a storage key. */
const isName = (value: unknown): value is string => typeof value === 'string' && !value.includes('/')

type Fields = Readonly<Record<string, unknown>>

/** Compares plain data deeply. The keys of objects must also be in the same order. */
function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((one, at) => isSame(one, b[at]))
  const keys = Object.keys(b)
  const values = Object.values(b)
  let at = 0
  for (const key in a) {
    const value = (a as Fields)[key]
    if (key !== keys[at] || (value !== values[at] && !isSame(value, values[at]))) return false
    at += 1
  }
  return at === keys.length && !Array.isArray(b)
}
