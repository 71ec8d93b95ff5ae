/**
 * Tracks the revocations that were acknowledged to clients, for histories that have only calls and replies.
 * A reply must reflect a revocation in these cases:
 * - The active node served it, because the request had `X-Vault-Forward` or wrote a secret.
 * - The request's `X-Vault-Index` required an index that is known to include the revocation.
 * A standby's earlier rejection of the token proves nothing, because the standby may have forwarded that request.
 */

import type { CallRecord, ReplyRecord, TokenRecord } from '@fourtwelve/protocol'
import { requiresIndex } from './required-indexes.ts'
import { isRead, isSuccess } from './outcome.ts'
import { LruMap } from '../memory/lru-map.ts'
import type { RunFacts } from './run-facts.ts'
import { isSecretPath } from '../calls/secrets.ts'
import { idOf, isSameToken } from '../tokens/origins.ts'

const REVOKED_MAX = 16_384

/** Matches snapshot restores and replication changes, after which acknowledged revocations may be lost. */
const MAY_LOSE_STATE = /^sys\/(?:storage\/raft\/snapshot|replication)/

export interface AcknowledgedRevocation {
  readonly token: TokenRecord
  readonly call: CallRecord
  readonly reply: ReplyRecord
  /** A log index that is known to include the revocation, or null if none is known yet. */
  index: number | null
}

export class AcknowledgedRevocations {
  #revoked = new LruMap<string, AcknowledgedRevocation>(REVOKED_MAX)
  /** The revocations whose `index` is still null, in the order of their replies. */
  #withoutIndex: AcknowledgedRevocation[] = []
  #mayBeLost = false

  observe({ method, path }: CallRecord): void {
    if (method !== 'GET' && path.startsWith('sys/') && MAY_LOSE_STATE.test(path)) this.#mayBeLost = true
  }

  /**
   * Assigns a reply's index to the revocations that have none yet and were acknowledged before its request was sent.
   */
  addIndex(call: CallRecord, { index }: ReplyRecord, facts: RunFacts): void {
    const [first] = this.#withoutIndex
    if (first === undefined || first.reply.t >= call.t) return
    const local = facts.indexes.localOf(index)
    if (local === null) return
    const later = this.#withoutIndex.findIndex(({ reply }) => reply.t >= call.t)
    const covered = this.#withoutIndex.splice(0, later < 0 ? this.#withoutIndex.length : later)
    for (const revocation of covered) revocation.index = local
  }

  add(token: TokenRecord, call: CallRecord, reply: ReplyRecord, facts: RunFacts): void {
    const id = idOf(token)
    if (id === undefined) return
    const revocation: AcknowledgedRevocation = { token, call, reply, index: facts.indexes.localOf(reply.index) }
    this.#revoked.set(id, revocation)
    if (revocation.index === null) this.#withoutIndex.push(revocation)
    if (this.#withoutIndex.length > REVOKED_MAX) this.#withoutIndex.shift()
  }

  /**
   * Returns a token's revocation if it was acknowledged before `call` was sent, unless it may have been undone since.
   */
  find(token: TokenRecord, call: CallRecord): AcknowledgedRevocation | undefined {
    const id = idOf(token)
    const revocation = id === undefined || this.#mayBeLost ? undefined : this.#revoked.get(id)
    if (revocation === undefined || revocation.reply.t >= call.t) return undefined
    return isSameToken(revocation.token, token) ? revocation : undefined
  }

  clear(): void {
    this.#revoked = new LruMap(REVOKED_MAX)
    this.#withoutIndex = []
  }
}

/** Returns why a reply must come from a state that has the revocation, or null if it may come from an older state. */
export function whyRevocationIsKnown(
  { index }: AcknowledgedRevocation,
  call: CallRecord,
  reply: ReplyRecord,
  facts: RunFacts,
): string | null {
  if (facts.asksForActive(call)) return 'because X-Vault-Forward asks the active node'
  const isWrite = !isRead(call) && isSecretPath(call) && reply.version !== undefined && isSuccess(reply)
  if (isWrite) return 'because the active node carried it out'
  if (index === null || !requiresIndex(call, index, facts)) return null
  return `because X-Vault-Index requires index ${index}, which covers the revocation`
}
