/**
 * Results of jobs. A job is one run of a client's flow: all that a CI job does with Vault.
 *
 * Invariant: a job has one outcome, the worst that applies.
 */

import { micros, type Micros, type VaultRequest } from '@fourtwelve/protocol'
import type { OperationEnd } from '../requests/operation.ts'
import { judgeRead, type Exchange } from './judge-read.ts'

/** From best to worst. `old-value` is about the job's own write, `missed-hand-over` about that of another job. */
const OUTCOMES = ['right', 'old-value', 'missed-hand-over', 'failed'] as const
export type JobOutcome = (typeof OUTCOMES)[number]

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
  /** The first of them that has caused the outcome. A job that went right has none. */
  readonly wrongOperation?: number | undefined
  /** Why that operation failed, if its response does not show it: an `expect` was missed, or a value to save. */
  readonly failure?: string | undefined
}

/** What a running job has done so far. */
export class JobRecord {
  readonly #client: string
  readonly #nth: number
  readonly #began: Micros
  readonly #operations: number[] = []
  /** In any cluster. */
  readonly #written: Exchange[] = []
  /** The writes of another job that this one depends on. */
  #handedOver: readonly Exchange[] = []
  #outcome: JobOutcome = 'right'
  #wrongOperation: number | undefined
  #failure: string | undefined
  /** The reads that lacked a write which the job depends on, even where the value happened to be the same. */
  missedWrites = 0
  /** The wait for a hand-over is not part of the job's time. */
  waited: Micros = micros(0)

  constructor(client: string, nth: number, began: Micros) {
    this.#client = client
    this.#nth = nth
    this.#began = began
  }

  /**
   * `isSuccess`: after all retries, the response was as expected. `submitsHanded`: the request submits a value that was
   * handed over, such as a ciphertext. A node that accepts such a value has all that the job needs from its writer.
   */
  operation(request: VaultRequest, end: OperationEnd, isSuccess: boolean, submitsHanded: boolean = false): void {
    this.#operations.push(end.operation)
    if (!isSuccess || end.last?.kind !== 'reply') return this.failed()
    const exchange = { request, ...end.last.value }
    if (exchange.served.lastWritten > 0) return void this.#written.push(exchange)
    const own = judgeRead(exchange, this.#written)
    const handed = submitsHanded && exchange.reply.status < 300 ? 'fresh' : judgeRead(exchange, this.#handedOver)
    if (own !== 'fresh' || handed !== 'fresh') this.missedWrites += 1
    if (own === 'old') this.#worsen('old-value')
    if (handed !== 'fresh') this.#worsen('missed-hand-over')
  }

  /** From now on, the job depends on these writes. */
  receive(writes: readonly Exchange[], waited: Micros): void {
    this.#handedOver = writes
    this.waited = waited
  }

  /** Returns all that the job depends on, and that it passes on in a hand-over. */
  listWrites(): readonly Exchange[] {
    return [...this.#handedOver, ...this.#written]
  }

  /** Keeps the explanation of the job's first failure. It must be called before that operation is recorded. */
  explainFailure(text: string): void {
    if (this.#outcome !== 'failed') this.#failure = text
  }

  failed(): void {
    this.#worsen('failed')
  }

  end(now: Micros): FinishedJob {
    return {
      client: this.#client,
      nth: this.#nth,
      outcome: this.#outcome,
      began: this.#began,
      ended: now,
      operations: this.#operations,
      wrongOperation: this.#wrongOperation,
      failure: this.#failure,
    }
  }

  #worsen(outcome: JobOutcome): void {
    if (OUTCOMES.indexOf(outcome) <= OUTCOMES.indexOf(this.#outcome)) return
    this.#outcome = outcome
    this.#wrongOperation = this.#operations.at(-1)
  }
}
