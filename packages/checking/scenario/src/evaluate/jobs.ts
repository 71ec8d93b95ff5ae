/**
 * Works out the outcome of each job. A job is one run of a client's flow, such as all the requests that one CI job
 * sends to Vault.
 *
 * Invariant: a job has exactly one outcome, the worst that applies.
 */

import {
  findHarm,
  markStaleRead,
  micros,
  textsOf,
  type Harm,
  type Micros,
  type ResponseMark,
  type VaultRequest,
} from '@fourtwelve/protocol'
import type { OperationEnd } from '../requests/operation.ts'
import type { FailureCause } from './failure-causes.ts'
import { changesValue, hasResult, judgeBuilt, judgeResponse, type Exchange } from './judge-read.ts'
import { explainNewToken } from './explain-failure.ts'

/**
 * The outcomes of a job, from best to worst. `old-value` means that a read missed the job's own write, and
 * `missed-hand-over` means that it missed the write of another job that this one waited for.
 */
const OUTCOMES = ['right', 'old-value', 'missed-hand-over', 'failed'] as const
export type JobOutcome = (typeof OUTCOMES)[number]

export interface FinishedJob {
  readonly client: string
  /** The job's number among the jobs of its client, starting at 0. */
  readonly nth: number
  readonly outcome: JobOutcome
  readonly began: Micros
  readonly ended: Micros
  /** The IDs of the job's operations, in order. They match the `op` field of the history's records. */
  readonly operations: readonly number[]
  /** The ID of the first operation that caused the outcome. It is undefined if the outcome is `right`. */
  readonly wrongOperation?: number | undefined
  /**
   * `failure` says why `wrongOperation` failed, if the response alone does not show that. The operation may have missed
   * its `expect`, lacked a value that the job had to save, or used a new token without an index.
   */
  readonly failure?: string | undefined
  /** `error` is the response that made the job fail. Its status is 0 if there was no response. */
  readonly error?: { readonly status: number; readonly errors: readonly string[] } | undefined
  /** `harm` is the way in which the job missed its own write. Only a job with the outcome `old-value` has one. */
  readonly harm?: Harm | undefined
  /** `marks` has the marks of each operation whose last response has any. */
  readonly marks?: ReadonlyMap<number, readonly ResponseMark[]> | undefined
}

/** Records what a running job has done so far, and tracks its outcome. */
export class JobRecord {
  readonly #client: string
  readonly #nth: number
  readonly #began: Micros
  /** A strict job counts a read that lacks its write as stale, even if the value happens to be the same. */
  readonly #isStrict: boolean
  readonly #operations: number[] = []
  /** The job's own successful writes, in all clusters. */
  readonly #written: Exchange[] = []
  /** The writes of another job that this one depends on. */
  #handedOver: readonly Exchange[] = []
  #outcome: JobOutcome = 'right'
  #wrongOperation: number | undefined
  #failure: string | undefined
  #error: FinishedJob['error']
  #marks: Map<number, readonly ResponseMark[]> | undefined
  /**
   * The number of reads whose node lacked a write that the job depends on, including reads that happened to return the
   * right value anyway.
   */
  missedWrites = 0
  /** The time that the job spent waiting for another job's write. It is not counted in the job's duration. */
  waited: Micros = micros(0)
  /** The number of the job's requests, with retries, that the active node handled completely or in part. */
  activeRequests = 0
  isForwarded = false
  /** The cause of the job's first failure, or null if the job has not failed or the cause is unknown. */
  cause: FailureCause | null = null
  /** The number of responses which said that the node is behind. Vault sends them with the status 412. */
  rejections = 0

  constructor(client: string, nth: number, began: Micros, isStrict: boolean = false) {
    this.#isStrict = isStrict
    this.#client = client
    this.#nth = nth
    this.#began = began
  }

  /**
   * Records a finished operation, and updates the job's outcome. `isSuccess` says whether the final response, after all
   * retries, was as expected.
   *
   * `submitsHanded` says whether the request sends a value that another job handed over, such as a ciphertext. If a
   * node returns a result for such a value, it has all that this job needs from the other, so the read does not count
   * as a missed hand-over. A success alone is not enough, because a standby also accepts the revocation of a token
   * that it lacks.
   */
  operation(request: VaultRequest, end: OperationEnd, isSuccess: boolean, submitsHanded: boolean = false): void {
    this.#operations.push(end.operation)
    if (!isSuccess && this.#outcome !== 'failed') {
      const reply = end.last?.kind === 'reply' ? end.last.value.reply : null
      this.#error = { status: reply?.status ?? 0, errors: textsOf(reply?.body?.['errors']) }
    }
    if (end.last?.kind !== 'reply') return isSuccess ? undefined : this.failed()
    const exchange = { request, ...end.last.value }
    if (!isSuccess) {
      const cause = explainNewToken(exchange, this.listWrites())
      if (cause !== null) this.explainFailure(cause)
      return this.failed()
    }
    // A role that is written again unchanged is outdated only on a standby that also lacks an earlier, real change.
    const isCurrent =
      exchange.served.builtFrom !== undefined && this.#marks?.get(end.operation)?.includes('outdated-role') !== true
    const select = (writes: readonly Exchange[]): readonly Exchange[] =>
      isCurrent ? writes.filter(changesValue) : writes
    const own = judgeResponse(exchange, select(this.#written))
    const isAccepted = submitsHanded && hasResult(exchange)
    const handed = (isAccepted ? judgeBuilt : judgeResponse)(exchange, select(this.#handedOver))
    if (exchange.served.lastWritten > 0) this.#written.push(exchange)
    if (own !== 'fresh' || handed !== 'fresh') this.missedWrites += 1
    if (own === 'old' || (own === 'same-value' && this.#isStrict)) this.#worsen('old-value')
    if (handed !== 'fresh') this.#worsen('missed-hand-over')
    // A real server does not report what it has read, so only this job's comparison of versions finds its stale reads.
    if (this.#wrongOperation !== end.operation || this.#marks?.has(end.operation) === true) return
    const { reply, served } = exchange
    const isBuilt = served.builtFrom !== undefined
    this.mark(end.operation, isBuilt ? ['outdated-role'] : markStaleRead(reply.status, served))
  }

  /** Records the marks of an operation's last response. Call this before passing the operation to `operation`. */
  mark(operation: number, marks: readonly ResponseMark[]): void {
    if (marks.length > 0) (this.#marks ??= new Map()).set(operation, marks)
  }

  /**
   * Records a hand-over from another job: the writes that this job's later reads must see, and how long it waited for
   * them.
   */
  receive(writes: readonly Exchange[], waited: Micros): void {
    this.#handedOver = writes
    this.waited = waited
  }

  /**
   * Returns all writes that the job depends on: those that it received from another job, and its own. A hand-over
   * passes them on to the next job.
   */
  listWrites(): readonly Exchange[] {
    return [...this.#handedOver, ...this.#written]
  }

  /**
   * Saves the explanation of a failure, unless the job has already failed. Call this before passing the failed
   * operation to `operation`.
   */
  explainFailure(text: string): void {
    if (this.#outcome !== 'failed') this.#failure = text
  }

  /** Records the cause of the job's first failure. Call this before passing the failed operation to `operation`. */
  noteCause(cause: FailureCause | null): void {
    if (this.#outcome !== 'failed') this.cause = cause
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
      error: this.#error,
      harm: this.#outcome === 'old-value' ? findHarm(this.#marks?.get(this.#wrongOperation ?? 0)) : undefined,
      marks: this.#marks,
    }
  }

  #worsen(outcome: JobOutcome): void {
    if (OUTCOMES.indexOf(outcome) <= OUTCOMES.indexOf(this.#outcome)) return
    this.#outcome = outcome
    this.#wrongOperation = this.#operations.at(-1)
  }
}
