/**
 * Builds a job from its requests while the log is being read. A job is open as long as more requests can be added to
 * it.
 */

import type { Caller } from '../log/caller.ts'
import { consultsPath, isDeletion, isKv, isWrite, needsWrite } from '../log/operation.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { LATEST } from '../log/versions.ts'
import type { Dependency, Links } from '../reads/links.ts'
import { addObserved, countStale, NOT_OBSERVED, observeRead } from '../reads/observed.ts'
import { readsShared, type WriteIndex } from '../reads/write-index.ts'
import { BEFORE_JOB, listStepTraits, type Job, type LoggedStep } from './job.ts'
import { addCount, nameStep, type RequestCounts } from './request-counts.ts'

/**
 * The number of steps after which a job accepts only steps with a behavior that it does not have yet, such as its first
 * revocation. It accepts at most TELLING_STEPS_MAX such further steps.
 */
export const STEPS_MAX = 12
const TELLING_STEPS_MAX = 8
/** Replaces the step index in `OpenJob.written` for a path that the job has deleted. */
const DELETED = -2
/** Marks a request that has no row in the log, such as a missing login that was copied from another login. */
export const NO_ROW = -1
/**
 * A request that equals a refused request counts as its retry only if it begins within this many milliseconds of the
 * refusal.
 */
const RETRY_TIME_MAX = 10_000

interface JobDeps {
  readonly log: RequestLog
  readonly writes: WriteIndex
  readonly links: Links
  /** The longest measured lag of a standby, in milliseconds, or 0 without a probe. */
  readonly measuredLag: number
}

interface Waiting extends Dependency {
  /** The index of the step that needs another job's write. `began` is the time at which that step's request began. */
  readonly at: number
  readonly began: number
}

export class OpenJob {
  readonly began: number
  readonly steps: LoggedStep[] = []
  readonly tokens: number[] = []
  /**
   * Maps the hash of each path that the job has written, and of each folder that it has changed, to the index of the
   * step that last did so. A path that the job has deleted maps to DELETED.
   */
  readonly written: Map<number, number> = new Map()
  ended: number
  #caller: Caller
  #isHeld = false
  #observed = NOT_OBSERVED
  #endsStale = false
  /** The last request, if it was refused although it should have succeeded. */
  #refused: LoggedRequest | null = null
  /** Maps the row of each request that other requests depend on to the position of its step in this job. */
  readonly #positions = new Map<number, number>()
  readonly #newMounts = new Set<string>()
  readonly #requests: RequestCounts = new Map()
  readonly #needs: Waiting[] = []
  readonly #deps: JobDeps

  constructor({ began, caller }: Pick<LoggedRequest, 'began' | 'caller'>, deps: JobDeps) {
    this.began = began
    this.ended = began
    this.#caller = caller
    this.#deps = deps
  }

  findWrite(request: LoggedRequest): number | null {
    const { operation, path, row } = request
    const at = this.written.get(path) ?? DELETED
    const written = this.steps[at]?.operation
    const dependency = this.#deps.links.findDependency(row)
    // A check-and-set depends on the latest version. If another job wrote that version, this job's own write is
    // irrelevant.
    const isOvertaken = operation.variant === 'cas' && dependency?.link.need === 'path'
    // Deleting a new secret depends on its creation, because a standby that lacks the secret finds nothing to delete.
    if (written?.action === 'create' && isKv(operation) && isDeletion(operation)) return at
    if (written !== undefined && consultsPath(operation) && needsWrite(operation, written) && !isOvertaken) return at
    return dependency === null || dependency.link.need === 'path'
      ? null
      : (this.#positions.get(dependency.write.row) ?? null)
  }

  listNeededRows(): readonly number[] {
    return [...this.#positions.keys()]
  }

  /** Whether a request is a retry of the job's last request, which was refused. */
  isRetriedBy(request: LoggedRequest): boolean {
    const refused = this.#refused
    if (refused?.path !== request.path || refused.method !== request.method) return false
    const { log, links } = this.#deps
    if (request.row === NO_ROW || log.detailsAt(refused.row).call !== log.detailsAt(request.row).call) return false
    const [before, now] = [refused, request].map(({ row }) => links.findDependency(row)?.write.row)
    return request.began >= refused.ended && request.began - refused.ended <= RETRY_TIME_MAX && before === now
  }

  /** Returns the write of another job that a request needs, or null if it needs none or needs a write of this job. */
  findDependency(request: LoggedRequest): Dependency | null {
    return this.findWrite(request) === null ? this.#deps.links.findDependency(request.row) : null
  }

  describe(request: LoggedRequest): LoggedStep {
    const { operation, began, row, path, wantedVersion } = request
    const { links, writes } = this.#deps
    const dependency = links.findDependency(row)
    const follows = this.findDependency(request)?.link ?? null
    const readsBack = operation.action === 'login' && follows !== null ? BEFORE_JOB : this.findWrite(request)
    const isShared = readsShared(request) && readsBack === null && follows === null && wantedVersion === LATEST
    const isLinked =
      follows !== null || (readsBack !== null && readsBack === this.#positions.get(dependency?.write.row ?? NO_ROW))
    const need = isLinked ? (dependency?.link.need ?? null) : readsBack === null ? null : 'path'
    // A refused request that depends on a write is never an expected error, because a short log may be unable to prove
    // that lag caused the refusal.
    const isExpected =
      request.blame === 'other' &&
      need === null &&
      countStale(observeRead(request, writes, this.#deps.measuredLag)) === 0
    return {
      operation,
      need,
      expected: isExpected ? request.refusal : null,
      isOnNewMount: need === 'mount' || this.#newMounts.has(`${operation.namespace} ${operation.mount}`),
      hasWrappingToken: need === 'wrapping' && dependency?.write.wrapping === request.token,
      token: Math.max(0, this.tokens.indexOf(request.token)),
      pause: Math.max(0, began - this.ended),
      isHeld: this.#isHeld,
      readsBack,
      follows,
      serves: links.listServed(row),
      pathWrites: isShared ? writes.count(path) : 0,
    }
  }

  takes(request: LoggedRequest): boolean {
    const { steps } = this
    if (steps.length < STEPS_MAX) return true
    if (steps.length >= STEPS_MAX + TELLING_STEPS_MAX) return false
    const known = steps.flatMap(listStepTraits)
    return listStepTraits(this.describe(request)).some((trait) => !known.includes(trait))
  }

  /**
   * Adds a request to the job as a new step, or merges it into the last step if it is a retry. If the job has too many
   * steps to accept the request, the request still counts in the totals of requests and stale reads.
   */
  add(request: LoggedRequest): void {
    const { operation, began, ended, path, folders, caller, isForwarded, row, refusal } = request
    const observed = observeRead(request, this.#deps.writes, this.#deps.measuredLag)
    this.#observed = addObserved(this.#observed, observed)
    this.#endsStale = countStale(observed) > 0
    const step = this.describe(request)
    if (row !== NO_ROW) addCount(this.#requests, nameStep(step), 1)
    const retried = this.isRetriedBy(request) ? this.steps.pop() : undefined
    if (retried === undefined && !this.takes(request)) return
    this.#refused = refusal !== null && step.expected === null ? request : null
    const at = this.steps.length
    const dependency = retried === undefined ? this.findDependency(request) : null
    if (dependency !== null) this.#needs.push({ ...dependency, at, began })
    // A retried step keeps the pause of its first attempt. It takes the operation of the latest attempt, because an
    // accepted attempt shows best what the request does.
    this.steps.push(retried === undefined ? step : { ...retried, operation, serves: step.serves })
    if (step.serves.length > 0) this.#positions.set(row, at)
    if (step.need === 'mount') this.#newMounts.add(`${operation.namespace} ${operation.mount}`)
    if (refusal === null && isDeletion(operation)) this.written.set(path, DELETED)
    else if (refusal === null && isWrite(operation.action))
      for (const touched of [path, ...folders]) this.written.set(touched, at)
    this.ended = Number.isNaN(this.ended) ? ended : Math.max(this.ended, ended)
    this.#isHeld = isForwarded && isWrite(operation.action)
    // The job's program is the first one that uses the token, because one program may log in for another, and only the
    // user of the token can get a 412. Terraform is recognized one step later: it first looks up the token, and reveals
    // itself only when it creates its child token.
    const isTerraform = caller.program === 'terraform' && this.steps[at - 1]?.operation.action === 'lookup'
    if (at === 1 || (at === 2 && isTerraform)) this.#caller = { ...this.#caller, program: caller.program }
  }

  finish(): Job {
    const { began, steps } = this
    // A job that ends with its login may have failed with a 412 on its next request, which an audit log does not
    // record.
    const isCutShort = this.#endsStale || this.#refused !== null || steps.at(-1)?.operation.action === 'login'
    const job = { began, caller: this.#caller, steps, observed: this.#observed, isCutShort, requests: this.#requests }
    const setPause = (at: number, from: number, { write }: Waiting): void => {
      const step = steps[at]
      if (step !== undefined) steps[at] = { ...step, pause: Math.max(0, from - write.ended), isHeld: write.isForwarded }
    }
    const ofLogin = this.#needs.find(({ at }) => steps[at]?.readsBack === BEFORE_JOB)
    if (ofLogin !== undefined) setPause(0, began, ofLogin)
    const ofReads = this.#needs.filter((need) => need !== ofLogin)
    const [first] = ofReads
    if (first === undefined)
      return { ...job, wait: ofLogin === undefined ? null : { link: ofLogin.link, at: 0 }, lead: 0 }
    // A flow can wait for only one write. Choose the latest write before the job's first dependent read, because a
    // standby receives that write last.
    const need = ofReads.reduce((a, b) => (b.write.ended > a.write.ended && b.write.ended < first.began ? b : a))
    const lead = Math.max(0, need.write.ended - began)
    const at = lead === 0 ? 0 : first.at
    setPause(at, at === 0 ? began : first.began, need)
    return { ...job, wait: { link: need.link, at }, lead }
  }
}
