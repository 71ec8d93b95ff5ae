/**
 * The tokens that a restarted node has read from its disk, but not yet put into its store, which takes far longer.
 * Each goes there when one of its keys is used, and the runtime loads the others between requests.
 *
 * Invariant: the store gives the same answers as with all of them in it.
 */

import type { StoredValue } from '@fourtwelve/protocol'
import { CHILD_ENTRY, REVOCATION_PENDING, type AccessorEntry } from '../records/token-entry.ts'
import { countTokenKeys, toTokenEntry, toTokenLease, type TokenModel, type WholeToken } from '../records/whole-token.ts'
import { ACCESSOR_PREFIX, childPrefix, leasePrefix, TOKEN_PREFIX } from '../storage/keys.ts'
import type { Backlog } from '../storage/store.ts'
import { copyOf } from './compact-tokens.ts'
import type { NodeState } from './node-state.ts'

/** What the tokens of one model share in the store. */
interface Shared {
  readonly given: TokenModel
  readonly model: TokenModel
  readonly children: string | null
  readonly leases: string
}

export class TokenBacklog implements Backlog {
  readonly #node: NodeState
  /** By salted id. */
  readonly #tokens = new Map<string, WholeToken>()
  /** Those of their keys, and all above them. */
  readonly #prefixes = new Set<string>()
  #lastAdded: TokenModel | null = null
  #shared: Shared | null = null
  /** Continues where the last slice ended: a new one would first pass everything that was deleted. */
  #left: Iterator<WholeToken> | null = null
  size = 0

  constructor(node: NodeState) {
    this.#node = node
    for (const prefix of [TOKEN_PREFIX, ACCESSOR_PREFIX]) this.#addPrefix(prefix)
  }

  add(token: WholeToken): void {
    const [{ numUses, parent, path }] = token.model
    // A checkpoint may have it already. A new leader must find a token that is being revoked.
    const isKnown = this.#node.store.getIn(TOKEN_PREFIX, token.saltedId) !== undefined
    if (isKnown || numUses === REVOCATION_PENDING) return this.#put(token)
    this.#tokens.set(token.saltedId, token)
    this.size += countTokenKeys(token)
    if (token.model === this.#lastAdded) return
    this.#lastAdded = token.model
    this.#addPrefix(leasePrefix(path))
    if (parent !== '') this.#addPrefix(childPrefix(parent))
  }

  beforeGet(prefix: string, name: string, stored: StoredValue | undefined): void {
    if (prefix !== ACCESSOR_PREFIX) this.#load(name)
    else if (stored === undefined) this.loadSome(Number.POSITIVE_INFINITY)
    else this.#load((stored as AccessorEntry).saltedId)
  }

  beforeList(prefix: string): void {
    if (this.#prefixes.has(prefix)) this.loadSome(Number.POSITIVE_INFINITY)
  }

  beforeCount(prefix: string): number {
    if (prefix === TOKEN_PREFIX) return this.#tokens.size
    this.beforeList(prefix)
    return 0
  }

  loadSome(limit: number): void {
    for (let loaded = 0; loaded < limit; loaded++) {
      const next = (this.#left ??= this.#tokens.values()).next()
      if (next.done === true) {
        this.#left = null
        return
      }
      this.#load(next.value.saltedId)
    }
  }

  #load(saltedId: string): void {
    const token = this.#tokens.get(saltedId)
    if (token === undefined) return
    this.#tokens.delete(saltedId)
    this.size -= countTokenKeys(token)
    this.#put(token)
  }

  #put(given: WholeToken): void {
    const { store, expiries, role } = this.#node
    const { model, children, leases } = this.#share(given.model)
    const [saltedId, accessor] = [copyOf(given.saltedId), copyOf(given.accessor)]
    const token = { model, saltedId, accessor, creationTime: given.creationTime }
    const lease = { prefix: leases, name: saltedId, value: toTokenLease(token) }
    store.put({ prefix: ACCESSOR_PREFIX, name: accessor, value: { saltedId } })
    if (children !== null) store.put({ prefix: children, name: saltedId, value: CHILD_ENTRY })
    store.put({ prefix: TOKEN_PREFIX, name: saltedId, value: toTokenEntry(token) })
    store.put(lease)
    if (role === 'active') expiries.set(lease, lease.value.expireTime)
  }

  #share(given: TokenModel): Shared {
    if (this.#shared?.given === given) return this.#shared
    const model = this.#node.compactor?.compactModel(given) ?? given
    const [{ parent, path }] = model
    this.#shared = { given, model, children: parent === '' ? null : childPrefix(parent), leases: leasePrefix(path) }
    return this.#shared
  }

  #addPrefix(prefix: string): void {
    for (let end = prefix.length; !this.#prefixes.has(prefix.slice(0, end)); end = prefix.lastIndexOf('/', end - 2) + 1)
      this.#prefixes.add(prefix.slice(0, end))
  }
}
