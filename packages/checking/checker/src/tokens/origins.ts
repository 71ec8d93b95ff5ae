/**
 * Who created which token, found by the id in token records.
 *
 * A client may send a modified token, with the same id but another index, epoch or MAC. `of` does not find it.
 */

import type { CallRecord, ReplyRecord, TokenRecord } from '@fourtwelve/protocol'
import type { Slot } from '../calls/call-memory.ts'
import { LruMap } from '../memory/lru-map.ts'
import type { TokenLedger } from './ledger.ts'
import type { TokenLifecycle } from './lifecycle.ts'

const TOKENS_MAX = 16_384

export interface TokenOrigin {
  /** The token as it was created. */
  readonly token: TokenRecord
  readonly call: CallRecord
  readonly reply: ReplyRecord
  /** The token's salted id in the log. It is null if unknown, and for a batch token, which is not in the log. */
  readonly salted: string | null
  /** The id of a batch token's parent in the log; null if unknown, and for an orphan. */
  readonly parent: string | null
}

interface KnownOrigin extends TokenOrigin {
  readonly id: string
  lifecycle: TokenLifecycle | undefined
  /** The cached `lifecycle` is valid only while the ledger's eviction counter, `rounds`, has this value. */
  ledgerRounds: number
}

/** Caches the token that a session used last, because the session usually uses it again. */
interface LastUsed {
  readonly origin: KnownOrigin
  /** The cached `origin` is valid only while the eviction counter of `#origins` has this value. */
  readonly rounds: number
}

export class TokenOrigins {
  readonly #origins = new LruMap<string, KnownOrigin>(TOKENS_MAX)
  readonly #ledger: TokenLedger
  readonly #lastUsed: Slot<LastUsed>
  #lastQuery: TokenRecord | null = null
  #lastFound: KnownOrigin | undefined = undefined

  constructor(ledger: TokenLedger, lastUsed: Slot<LastUsed>) {
    this.#ledger = ledger
    this.#lastUsed = lastUsed
  }

  /** Records this reply as the token's origin, unless an earlier reply has already returned the token. */
  add(token: TokenRecord, call: CallRecord, reply: ReplyRecord, salted: string | null, parent: string | null): void {
    const id = idOf(token)
    if (id === undefined || this.#origins.get(id) !== undefined) return
    this.#origins.set(id, { id, token, call, reply, salted, parent, lifecycle: undefined, ledgerRounds: -1 })
    this.#lastQuery = null
  }

  byId(id: string): TokenOrigin | undefined {
    return this.#origins.get(id)
  }

  /** Returns a token's origin, or undefined if the token is unknown or was tampered with. */
  of(token: TokenRecord): TokenOrigin | undefined {
    return this.#find(token)
  }

  /** If `token` is a tampered copy of a known token, returns the origin of that known token. */
  modifiedFrom(token: TokenRecord): TokenOrigin | undefined {
    if (token.type !== 'service' || this.#find(token) !== undefined) return undefined
    return this.byId(token.id)
  }

  /** What the log says of a token. */
  lifecycleOf(token: TokenRecord): TokenLifecycle | undefined {
    const origin = this.#find(token)
    if (origin === undefined || origin.salted === null) return undefined
    const { rounds } = this.#ledger
    if (origin.lifecycle === undefined || origin.ledgerRounds !== rounds) {
      origin.lifecycle = this.#ledger.token(origin.salted)
      origin.ledgerRounds = rounds
    }
    return origin.lifecycle
  }

  #find(token: TokenRecord): KnownOrigin | undefined {
    // Cache the last result, because several invariants look up the same token in turn.
    if (this.#lastQuery !== token) {
      const origin = this.#lookUp(idOf(token))
      this.#lastFound = origin !== undefined && isSameToken(token, origin.token) ? origin : undefined
      this.#lastQuery = token
    }
    return this.#lastFound
  }

  #lookUp(id: string | undefined): KnownOrigin | undefined {
    if (id === undefined) return undefined
    const { rounds } = this.#origins
    const last = this.#lastUsed.get()
    if (last?.origin.id === id && last.rounds === rounds) return last.origin
    const origin = this.#origins.get(id)
    if (origin !== undefined) this.#lastUsed.set({ origin, rounds: this.#origins.rounds })
    return origin
  }
}

export const idOf = (token: TokenRecord): string | undefined =>
  token.type === 'none' || token.type === 'other' ? undefined : token.id

/** Whether two records with the same id are of the same token. Its MAC may be missing in one of them. */
export const isSameToken = (a: TokenRecord, b: TokenRecord): boolean =>
  a.type !== 'service' ||
  (b.type === 'service' &&
    a.index === b.index &&
    a.epoch === b.epoch &&
    (a.macDigest ?? b.macDigest) === (b.macDigest ?? a.macDigest))
