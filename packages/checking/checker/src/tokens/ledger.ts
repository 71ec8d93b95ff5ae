/**
 * Tokens, leases and secrets, according to the committed log.
 *
 * Invariants:
 * - Entries count when they are committed, in the order of the log. Uncommitted entries of a former leader are
 *   discarded.
 * - If entries are missing, because the history starts in the middle of a log, `knows` returns false until the log is
 *   renumbered.
 * - The entry that restores a snapshot replaces many tokens at once, so the order of its facts means nothing.
 */

import type { EntryFact, EntryRecord, HistoryRecord } from '@fourtwelve/protocol'
import { LruMap } from '../memory/lru-map.ts'
import { SecretVersions, type SecretFact, type SecretState } from '../calls/secrets.ts'
import { TokenLifecycle } from './lifecycle.ts'

const TOKENS_MAX = 32_768
const SECRETS_MAX = 16_384
/**
 * The maximum number of uncommitted entries. Beyond that, the log counts as unknown. Nodes allow fewer
 * (`UNCOMMITTED_MAX`).
 */
const PENDING_MAX = 1_048_576

type TokenFact = Extract<EntryFact, { readonly what: 'token' }>

/** Receives each fact when its entry is committed. `before` is the affected token's state before this fact. */
export type FactListener = (fact: EntryFact, entry: EntryRecord, before: TokenLifecycle | undefined) => void

export class TokenLedger {
  #tokens = new LruMap<string, TokenLifecycle>(TOKENS_MAX)
  #secrets = new LruMap<string, SecretVersions>(SECRETS_MAX)
  /**
   * The entries that wait for their commit. The first `#taken` items are already committed, and are removed in bulk.
   */
  #pending: EntryRecord[] = []
  #taken = 0
  #committed = 0
  #term = 0
  #isComplete = true
  /** True until the first commit. Listeners do not get the bootstrap's entries, which belong to no request. */
  #isBootstrap = true
  #roundsBefore = 0
  readonly #restores = new WeakSet<EntryRecord>()
  readonly #listeners: FactListener[] = []

  listen(listener: FactListener): void {
    this.#listeners.push(listener)
  }

  get committed(): number {
    return this.#committed
  }

  /** Whether every entry up to `index` is committed, and known. */
  knows(index: number): boolean {
    return this.#isComplete && index <= this.#committed
  }

  /** Looks up a token by its salted id. */
  token(id: string): TokenLifecycle | undefined {
    return this.#tokens.get(id)
  }

  /** Whether the ledger knows every token, so that a token that it cannot find has never existed. */
  get hasAllTokens(): boolean {
    return this.#isComplete && this.#tokens.isComplete
  }

  /** Looks up a secret by the storage key of its metadata. */
  secret(key: string): SecretVersions | undefined {
    return this.#secrets.get(key)
  }

  /** Returns a secret's state after entry `index`: `none` if it did not exist yet, or null if that is unknown. */
  secretAt(key: string, index: number): SecretState | 'none' | null {
    const secret = this.secret(key)
    if (secret !== undefined) return secret.at(index)
    return this.#isComplete && this.#secrets.isComplete ? 'none' : null
  }

  /**
   * Returns a counter that increases whenever tokens may have been evicted or replaced. A caller that caches a token
   * must then look it up again.
   */
  get rounds(): number {
    return this.#roundsBefore + this.#tokens.rounds
  }

  /** Notes that an entry which is not committed yet restores a snapshot. */
  markRestore(entry: EntryRecord): void {
    this.#restores.add(entry)
  }

  observe(record: HistoryRecord): void {
    switch (record.kind) {
      case 'entry':
        return this.#append(record)
      case 'lead':
        this.#term = Math.max(this.#term, record.term)
        return this.#truncateAfter(record.index)
      case 'commit':
        return this.#commit(record.index)
      case 'recover':
        if (this.#committed === 0 && this.#pending.length === 0 && record.index > 0) this.#loseTrack()
        return
      case 'renumber':
        this.#clear()
        this.#committed = 0
        this.#isComplete = true
        this.#isBootstrap = true
        return
      case 'run':
      case 'call':
      case 'reply':
      case 'apply':
      case 'resign':
      case 'final-state':
      case 'fault':
        return
    }
  }

  #append(record: EntryRecord): void {
    // Ignore an entry from a leader that does not know yet that it was deposed.
    if (record.term < this.#term) return
    this.#term = record.term
    if (this.#pending.length - this.#taken >= PENDING_MAX) return this.#loseTrack()
    this.#pending.push(record)
  }

  #truncateAfter(index: number): void {
    this.#removeTaken()
    this.#pending = this.#pending.filter((entry) => entry.index <= index)
  }

  #commit(through: number): void {
    if (through <= this.#committed) return
    while (this.#committed < through && this.#isComplete) {
      const entry = this.#pending[this.#taken]
      if (entry === undefined || entry.index !== this.#committed + 1) this.#loseTrack()
      else {
        this.#taken++
        this.#committed = entry.index
        if (entry.facts === undefined) continue
        if (this.#restores.has(entry)) this.#restore(entry.facts, entry)
        else for (const fact of entry.facts) this.#apply(fact, entry)
      }
    }
    this.#committed = through
    this.#isBootstrap = false
    if (this.#taken === this.#pending.length) {
      this.#pending.length = 0
      this.#taken = 0
    } else if (this.#taken > this.#pending.length / 2) this.#removeTaken()
  }

  #removeTaken(): void {
    if (this.#taken > 0) this.#pending = this.#pending.slice(this.#taken)
    this.#taken = 0
  }

  #loseTrack(): void {
    this.#isComplete = false
    this.#clear()
  }

  #clear(): void {
    this.#roundsBefore = this.rounds + 1
    this.#tokens = new LruMap(TOKENS_MAX)
    this.#secrets = new LruMap(SECRETS_MAX)
    this.#pending = []
    this.#taken = 0
  }

  #apply(fact: EntryFact, entry: EntryRecord): void {
    if (fact.what === 'secret' || fact.what === 'secret-deleted') {
      this.#notify(fact, entry, undefined)
      return this.#changeSecret(fact, entry)
    }
    const token = this.#tokens.get(fact.id)
    this.#notify(fact, entry, token)
    this.#update(token, fact, entry)
  }

  /**
   * Applies a restored snapshot, which may undo revocations and uses. Of the facts about tokens, listeners get only the
   * deletions, and get them last, so that they can check that a deleted token leaves no lease and no child behind.
   */
  #restore(facts: readonly EntryFact[], entry: EntryRecord): void {
    this.#roundsBefore++
    for (const fact of facts) if (fact.what === 'token') this.#replace(fact, entry)
    for (const fact of facts) {
      if (fact.what === 'secret' || fact.what === 'secret-deleted') this.#apply(fact, entry)
      else if (fact.what === 'token-deleted') this.#revoke(this.#tokens.get(fact.id), entry)
      else if (fact.what !== 'token') this.#update(this.#tokens.get(fact.id), fact, entry)
    }
    for (const fact of facts) if (fact.what === 'token-deleted') this.#apply(fact, entry)
  }

  #replace(fact: TokenFact, entry: EntryRecord): void {
    const replaced = this.#tokens.get(fact.id)
    this.#revoke(replaced, entry)
    this.#create(fact, entry)
    if (replaced !== undefined) this.#tokens.get(fact.id)?.inherit(replaced)
  }

  #update(token: TokenLifecycle | undefined, fact: Exclude<EntryFact, SecretFact>, entry: EntryRecord): void {
    switch (fact.what) {
      case 'accessor':
        return
      case 'token':
        return token === undefined || token.deletedBy !== null
          ? this.#create(fact, entry)
          : this.#change(token, fact, entry)
      case 'token-deleted':
        if (token === undefined) return
        this.#revoke(token, entry)
        token.deletedBy = entry
        return
      case 'lease':
        return token?.setLease(fact, entry)
      case 'lease-deleted':
        if (token !== undefined) token.hasLease = false
        return
      case 'secret-lease':
        if (token !== undefined) token.secretLeases += 1
        return
      case 'secret-lease-deleted':
        if (token !== undefined) token.secretLeases -= 1
        return
    }
  }

  #notify(fact: EntryFact, entry: EntryRecord, before: TokenLifecycle | undefined): void {
    if (this.#isBootstrap) return
    for (const listener of this.#listeners) listener(fact, entry, before)
  }

  #changeSecret(fact: SecretFact, entry: EntryRecord): void {
    let secret = this.#secrets.get(fact.key)
    if (secret === undefined) {
      secret = new SecretVersions()
      this.#secrets.set(fact.key, secret)
    }
    secret.change(fact, entry)
  }

  #create(fact: TokenFact, entry: EntryRecord): void {
    const token = new TokenLifecycle(fact, entry)
    this.#tokens.set(fact.id, token)
    if (fact.uses < 0) token.revokedBy = entry
    else this.#countChild(fact.parent, 1)
  }

  #change(token: TokenLifecycle, fact: TokenFact, entry: EntryRecord): void {
    if (token.revokedBy === null && token.parent !== fact.parent) {
      this.#countChild(token.parent, -1)
      this.#countChild(fact.parent, 1)
    }
    token.parent = fact.parent
    token.uses = fact.uses
    if (fact.uses < 0) this.#revoke(token, entry)
  }

  #revoke(token: TokenLifecycle | undefined, entry: EntryRecord): void {
    if (token === undefined || token.revokedBy !== null) return
    token.revokedBy = entry
    this.#countChild(token.parent, -1)
  }

  #countChild(parent: string, by: 1 | -1): void {
    const token = parent === '' ? undefined : this.#tokens.get(parent)
    if (token !== undefined) token.liveChildren += by
  }
}
