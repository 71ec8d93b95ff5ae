/**
 * Results of jobs. A job is one run of a client's flow: all that a CI job does with Vault.
 *
 * Invariant: a job either fails, or reads an old value, or is right.
 */

import type { Micros, VaultRequest } from '@fourtwelve/protocol'
import type { OperationEnd } from '../requests/operation.ts'
import type { Exchange, ReadBack } from './own-writes.ts'

export type JobOutcome = 'right' | 'old-value' | 'failed'

export interface FinishedJob {
  readonly client: string
  /** Of the flows of this client, from 0. */
  readonly nth: number
  readonly outcome: JobOutcome
  readonly began: Micros
  /** The last response. */
  readonly ended: Micros
  /** In their order: `op` in the history. */
  readonly operations: readonly number[]
}

type Judge = (write: Exchange, read: Exchange) => ReadBack

/** What a running job has done so far. */
export class JobRecord {
  readonly #client: string
  readonly #nth: number
  readonly #began: Micros
  readonly #operations: number[] = []
  /** Its last write to each path, in any cluster. */
  readonly #written = new Map<string, Exchange>()
  readonly #judge: Judge
  #outcome: JobOutcome = 'right'

  constructor(client: string, nth: number, began: Micros, judge: Judge) {
    this.#judge = judge
    this.#client = client
    this.#nth = nth
    this.#began = began
  }

  /** `isSuccess`: after all retries, the response was as expected. */
  operation(request: VaultRequest, end: OperationEnd, isSuccess: boolean): void {
    this.#operations.push(end.operation)
    if (!isSuccess || end.last?.kind !== 'reply') return this.failed()
    const { reply, served } = end.last.value
    const exchange = { request, reply, served }
    if (request.method !== 'GET') {
      if (served.lastWritten > 0) this.#written.set(request.path, exchange)
      return
    }
    const write = this.#written.get(request.path)
    if (write !== undefined && this.#judge(write, exchange) === 'old' && this.#outcome === 'right')
      this.#outcome = 'old-value'
  }

  failed(): void {
    this.#outcome = 'failed'
  }

  end(now: Micros): FinishedJob {
    return {
      client: this.#client,
      nth: this.#nth,
      outcome: this.#outcome,
      began: this.#began,
      ended: now,
      operations: this.#operations,
    }
  }
}
