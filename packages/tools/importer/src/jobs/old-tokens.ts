/**
 * Divides the requests of a long-lived token into jobs. Many jobs may use the token at once, and nothing in the log
 * marks where one ends, so the division is a heuristic.
 */

import { isDeletion, isWrite, maskKey, readTransitRequest, type Operation } from '../log/operation.ts'
import type { LoggedRequest } from '../log/request-log.ts'
import { STEPS_MAX, type OpenJob } from './open-job.ts'

/**
 * A pause of more than this many milliseconds ends a job of a long-lived token. A later request can still join the job
 * if it needs what the job wrote, or retries its refused request.
 */
const PAUSE_MAX = 1_000
/** The most open jobs that are remembered for each token, and for each path that the token writes. */
const JOBS_MAX = 32

interface Writer {
  readonly job: OpenJob
  isRead: boolean
}

/**
 * Combines the hashes of a token and a path into one map key. Each has 53 bits, so both are halved to keep the sum an
 * exact integer.
 */
const combine = (token: number, path: number): number => Math.floor(token / 2) + Math.floor(path / 2)

export class OldTokens {
  /** Maps each token to its open jobs, the earliest first. */
  readonly #jobs = new Map<number, OpenJob[]>()
  /** Maps each combination of a token and a path to the open jobs that wrote to that path with that token. */
  readonly #writers = new Map<number, Writer[]>()
  readonly #masks = new Map<Operation, string>()

  /** Returns the open job that a request belongs to, or null if the request starts a new job. */
  findJob(request: LoggedRequest): OpenJob | null {
    const { token, path, began } = request
    const retried = this.#jobs.get(token)?.findLast((job) => job.isRetriedBy(request))
    if (retried !== undefined) return retried
    const writers = (this.#writers.get(combine(token, path)) ?? []).filter(
      ({ job }) => job.findWrite(request) !== null && job.takes(request),
    )
    const unread = writers.filter(({ isRead }) => !isRead)
    const writer =
      unread.findLast(({ job }) => job.ended <= began) ??
      unread[0] ??
      writers.findLast(({ job }) => began - job.ended <= PAUSE_MAX && job.steps.length < STEPS_MAX)
    if (writer === undefined) return this.#jobs.get(token)?.find((job) => this.#continues(job, request)) ?? null
    writer.isRead = true
    return writer.job
  }

  /**
   * Whether a request can be the next step of a job. A request that repeats one of the job's steps cannot, because it
   * means that a new job has started.
   */
  #continues(job: OpenJob, request: LoggedRequest): boolean {
    const { steps } = job
    if (request.began < job.ended || request.began - job.ended > PAUSE_MAX || steps.length >= STEPS_MAX) return false
    const mask = this.#mask(request.operation)
    if (steps.some(({ operation }) => this.#mask(operation) === mask)) return false
    if (steps.some(({ operation }) => areNewSiblings(operation, request.operation))) return false
    const { follows, serves } = job.describe(request)
    // A read that depends on another job's write starts a new job, unless this job has so far only asked for the
    // version of a KV mount, as the Vault CLI does before a read.
    if (follows !== null) return steps.every(({ operation }) => operation.action === 'preflight')
    return !steps.some((step) => step.serves.some((link) => serves.includes(link)))
  }

  #mask(operation: Operation): string {
    const { action, namespace, mount, key } = operation
    const mask =
      this.#masks.get(operation) ?? `${isWrite(action) ? 'write' : action} ${namespace} ${mount} ${maskKey(key)}`
    this.#masks.set(operation, mask)
    return mask
  }

  /** Records that a request was just added to a job, so that `findJob` can assign later requests to the same job. */
  remember(job: OpenJob, { token, path, folders, operation, refusal }: LoggedRequest): void {
    if (job.steps.length === 1 && this.#jobs.get(token)?.includes(job) !== true) append(this.#jobs, token, job)
    if (refusal !== null || !isWrite(operation.action) || isDeletion(operation)) return
    for (const touched of [path, ...folders]) append(this.#writers, combine(token, touched), { job, isRead: false })
  }

  forget(job: OpenJob): void {
    const [token = 0] = job.tokens
    remove(this.#jobs, token, (other) => other === job)
    for (const path of job.written.keys()) remove(this.#writers, combine(token, path), (writer) => writer.job === job)
  }
}

/**
 * Whether two operations create secrets or keys that differ only in their names. Each job chooses another name, which
 * need not look like a number or an ID.
 */
function areNewSiblings(a: Operation, b: Operation): boolean {
  const locate = ({ namespace, mount, key }: Operation): string => `${namespace} ${mount} ${key.replace(/[^/]*$/, '')}`
  return createsName(a) && createsName(b) && locate(a) === locate(b)
}

/** Whether an operation creates a secret or a key. Transit logs the creation of a key as an update. */
const createsName = (operation: Operation): boolean =>
  operation.action === 'create' || (operation.action === 'update' && readTransitRequest(operation)?.verb === 'keys')

function append<Value>(lists: Map<number, Value[]>, key: number, value: Value): void {
  lists.set(key, [...(lists.get(key) ?? []).slice(1 - JOBS_MAX), value])
}

function remove<Value>(lists: Map<number, Value[]>, key: number, matches: (value: Value) => boolean): void {
  const rest = lists.get(key)?.filter((value) => !matches(value)) ?? []
  if (rest.length === 0) lists.delete(key)
  else lists.set(key, rest)
}
