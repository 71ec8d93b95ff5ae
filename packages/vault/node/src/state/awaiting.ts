/**
 * Requests with `X-Vault-Inconsistent: await-state` that wait for an index (docs/openbao-reference.md#await-state).
 * Invariant: at most AWAITING_MAX wait, in the order of their arrival. All wait equally long.
 */

import type { Micros, VaultRequest } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'

/** Beyond, a request gets a 503. */
export const AWAITING_MAX = 10_000

export interface AwaitingRequest {
  readonly id: RequestId
  readonly request: VaultRequest
  readonly index: number
  /** Monotonic. */
  readonly deadline: Micros
  /** Of its rate limit, which it has passed already. */
  readonly headers: ResolvedRequest['headers']
}

export class Awaiting {
  readonly #queue = new Queue<AwaitingRequest>()
  /** No request waits for a lower index, so most turns need not read the queue. */
  #lowest = Infinity

  get length(): number {
    return this.#queue.length
  }

  /** Monotonic. Null if none waits. */
  nextDeadline(): Micros | null {
    return this.#queue.peek()?.deadline ?? null
  }

  add(request: AwaitingRequest): void {
    this.#queue.push(request)
    this.#lowest = Math.min(this.#lowest, request.index)
  }

  /** Removes and returns those whose time is over, or whose index is applied. */
  takeEnded(applied: number, now: Micros): readonly AwaitingRequest[] {
    const ended: AwaitingRequest[] = []
    for (let next = this.#queue.peek(); next !== undefined && next.deadline <= now; next = this.#queue.peek()) {
      this.#queue.take()
      ended.push(next)
    }
    if (applied < this.#lowest) return ended
    const all = this.#queue.toArray()
    this.#queue.clear()
    this.#lowest = Infinity
    for (const request of all) {
      if (request.index <= applied) ended.push(request)
      else this.add(request)
    }
    return ended
  }
}
