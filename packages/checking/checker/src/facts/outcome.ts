/**
 * The outcome of a request, as far as the client or the log knows it.
 *
 * | reply | outcome |
 * |---|---|
 * | 2xx; 404 to a read | `ok` |
 * | other 4xx; 3xx of a node that forwarded nothing | `failed`: it was not carried out |
 * | none, other 3xx, 5xx, to a read | `failed`: it changed nothing |
 * | none, other 3xx, 5xx, to a write | `committed` if the committed log has its change, else `unknown` |
 */

import { isReadMethod, isSuccessStatus, type CallRecord, type ReplyRecord } from '@fourtwelve/protocol'
import type { RunFacts } from './run-facts.ts'

export type Outcome = 'ok' | 'failed' | 'unknown' | 'committed'

export type OutcomeCounts = Readonly<Record<Outcome, number>>

/** The checker also counts OPTIONS as a read, because the invariants ask whether a request can have written. */
export const isRead = ({ method }: Pick<CallRecord, 'method'>): boolean => isReadMethod(method) || method === 'OPTIONS'

export function outcomeOf(call: CallRecord, reply: ReplyRecord, facts: RunFacts): Outcome {
  const { status, forwarded } = reply
  if (isSuccess(reply) || (status === 404 && isRead(call))) return 'ok'
  if ((status >= 400 && status < 500) || isRead(call)) return 'failed'
  // A redirect is a certain failure only if nothing was forwarded. As in Vault, a standby also redirects the client
  // when it gets no response to a forwarded request.
  if (status >= 300 && status < 400 && forwarded === null) return 'failed'
  const effect = facts.writeOf(call, reply)?.effect ?? null
  // Check that the index still belongs to this request, because the entry may have been lost and replaced by another.
  const isCommitted = effect !== null && facts.ledger.knows(effect.index) && facts.writeAt(effect) !== undefined
  return isCommitted ? 'committed' : 'unknown'
}

export const isSuccess = ({ status }: ReplyRecord): boolean => isSuccessStatus(status)

/** The maximum number of requests with an unknown outcome that are kept, to check later whether they were committed. */
const UNKNOWN_MAX = 16_384

/**
 * Counts outcomes. Unknown ones are looked up again when the counts are read, because the log may know more by then.
 */
export class OutcomeTally {
  readonly #facts: RunFacts
  readonly #counts: Record<Outcome, number> = { ok: 0, failed: 0, unknown: 0, committed: 0 }
  #unknown: { readonly call: CallRecord; readonly reply: ReplyRecord; readonly renumberings: number }[] = []

  constructor(facts: RunFacts) {
    this.#facts = facts
  }

  count(call: CallRecord, reply: ReplyRecord): void {
    const outcome = outcomeOf(call, reply, this.#facts)
    this.#counts[outcome]++
    if (outcome !== 'unknown' || this.#unknown.length >= UNKNOWN_MAX) return
    this.#unknown.push({ call, reply, renumberings: this.#facts.renumberings })
  }

  counts(): OutcomeCounts {
    this.#unknown = this.#unknown.filter(({ call, reply, renumberings }) => {
      if (renumberings !== this.#facts.renumberings) return false
      if (outcomeOf(call, reply, this.#facts) === 'unknown') return true
      this.#counts.unknown--
      this.#counts.committed++
      return false
    })
    return { ...this.#counts }
  }
}
