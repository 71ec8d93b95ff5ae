/**
 * The tokens that a restarted node has read from its disk, but not yet put into its store, which takes far longer.
 * They wait in the groups in which they were read, so that the runtime can keep bytes: a million objects keep the
 * garbage collector busy for longer than decoding them twice takes. A group goes into the store when a key of one of
 * its tokens is used, and the runtime loads the others between requests.
 *
 * Invariant: the store gives the same answers as with all of them in it.
 */

import { DIGEST_START, mixText, type StoredValue } from '@fourtwelve/protocol'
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

/** Returns the same tokens each time. */
export type ReadTokens = () => readonly WholeToken[]

/** A salted id ends with the digits of a hash, so these are enough. */
const HASHED_CHARACTERS = 12

/** A small integer, which a map holds without an object. Two names with one hash only make a group load early. */
const hashName = (name: string): number => mixText(DIGEST_START, name.slice(-HASHED_CHARACTERS)) | 0

export class TokenBacklog implements Backlog {
  readonly #node: NodeState
  /** By the hash of each salted id in them. */
  readonly #groups = new Map<number, ReadTokens>()
  #tokenCount = 0
  /** Those of their keys, and all above them. */
  readonly #prefixes = new Set<string>()
  #lastAdded: TokenModel | null = null
  #shared: Shared | null = null
  /** Continues where the last slice ended: a new one would first pass everything that was deleted. */
  #left: Iterator<ReadTokens> | null = null
  size = 0

  constructor(node: NodeState) {
    this.#node = node
    for (const prefix of [TOKEN_PREFIX, ACCESSOR_PREFIX]) this.#addPrefix(prefix)
  }

  add(tokens: readonly WholeToken[], readAgain: ReadTokens): void {
    // `getIn` loads any earlier group that has one of these hashes, so no two groups share one.
    const cannotWait = ({ saltedId, model: [{ numUses }] }: WholeToken): boolean =>
      // A checkpoint may have it already. A new leader must find a token that is being revoked.
      this.#node.store.getIn(TOKEN_PREFIX, saltedId) !== undefined || numUses === REVOCATION_PENDING
    if (tokens.some(cannotWait)) return tokens.forEach((token) => this.#put(token))
    this.#tokenCount += tokens.length
    for (const token of tokens) {
      this.#groups.set(hashName(token.saltedId), readAgain)
      this.size += countTokenKeys(token)
      if (token.model === this.#lastAdded) continue
      this.#lastAdded = token.model
      const [{ parent, path }] = token.model
      this.#addPrefix(leasePrefix(path))
      if (parent !== '') this.#addPrefix(childPrefix(parent))
    }
  }

  beforeGet(prefix: string, name: string, stored: StoredValue | undefined): void {
    if (prefix !== ACCESSOR_PREFIX) this.#loadGroupOf(name)
    else if (stored === undefined) this.loadSome(Number.POSITIVE_INFINITY)
    else this.#loadGroupOf((stored as AccessorEntry).saltedId)
  }

  beforeList(prefix: string): void {
    if (this.#prefixes.has(prefix)) this.loadSome(Number.POSITIVE_INFINITY)
  }

  beforeCount(prefix: string): number {
    if (prefix === TOKEN_PREFIX) return this.#tokenCount
    this.beforeList(prefix)
    return 0
  }

  loadSome(limit: number): void {
    for (const before = this.#tokenCount; before - this.#tokenCount < limit;) {
      const next = (this.#left ??= this.#groups.values()).next()
      if (next.done === true) {
        this.#left = null
        return
      }
      this.#load(next.value)
    }
  }

  #loadGroupOf(saltedId: string): void {
    const group = this.#groups.get(hashName(saltedId))
    if (group !== undefined) this.#load(group)
  }

  #load(readGroup: ReadTokens): void {
    const tokens = readGroup()
    this.#tokenCount -= tokens.length
    for (const token of tokens) {
      this.#groups.delete(hashName(token.saltedId))
      this.size -= countTokenKeys(token)
    }
    // No other group has their keys, so the store need not ask about each of them.
    const { store } = this.#node
    store.backlog = null
    for (const token of tokens) this.#put(token)
    store.backlog = this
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
