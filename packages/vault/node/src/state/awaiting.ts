/**
 * Requests with `X-Vault-Inconsistent: await-state` that wait for an index (docs/openbao.md#await-state).
 * Invariant: at most AWAITING_MAX wait, in the order of their arrival. All wait equally long.
 */

import type { Micros, VaultRequest } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'

/** When this many requests are waiting, a further one gets a 503. */
export const AWAITING_MAX = 10_000

export interface AwaitingRequest {
  readonly id: RequestId
  readonly request: VaultRequest
  readonly index: number
  /** The deadline is in monotonic time. */
  readonly deadline: Micros
  /** The response headers from the rate limit check, which the request has already passed. */
  readonly headers: ResolvedRequest['headers']
}

export class Awaiting {
  readonly #queue = new Queue<AwaitingRequest>()
  /** No request waits for a lower index, so most turns need not read the queue. */
  #lowest = Infinity

  get length(): number {
    return this.#queue.length
  }

  /** Returns the earliest deadline in monotonic time, or null if no request waits. */
  nextDeadline(): Micros | null {
    return this.#queue.peek()?.deadline ?? null
  }

  add(request: AwaitingRequest): void {
    this.#queue.push(request)
    this.#lowest = Math.min(this.#lowest, request.index)
  }

  /** Removes and returns the requests whose deadline has passed or whose index is applied. */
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
