/** Finds the write that a standby may have lacked when it refused a request. */

import { isDeletion, isKv, isRead, type Operation } from '../log/operation.ts'
import { NO_TOKEN } from '../log/digest.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { hideIds } from '../log/safe-text.ts'
import { LATEST } from '../log/versions.ts'
import { listAccessRules, nameChangedRule } from './access-rules.ts'
import { countUpTo } from './active-nodes.ts'

export interface RelatedWrite {
  readonly row: number
  readonly subject: Subject
  /** The time from the write's response to the refused request, in milliseconds. */
  readonly age: number
  /** Whether it is unlikely to be a coincidence that the request followed the write. See `CLOSE`. */
  readonly isClose: boolean
}

/**
 * Identifies what a write changes. It is a number (a hash) for a token, a path or a name, and a string for a whole
 * mount or for all policies.
 */
type Subject = number | string

/**
 * The longest time after a write, in milliseconds, for which a refusal can be related to it. After that, lag is an
 * unlikely cause.
 */
const LAG_MAX = 600_000
/**
 * Defines when a request follows a write too closely to be a coincidence. Within `time` milliseconds, a write of the
 * exact token, path or name that the request needs is close, unless the request repeats that write's operation. Within
 * `timeMax` milliseconds, any related write is close if such writes are rare: at most `shareMax` of the log's duration
 * may lie equally soon after one.
 */
const CLOSE = { time: 2_000, timeMax: 10_000, shareMax: 0.33 }
/**
 * Chance explains the refusals that follow a write if their share of all refusals is below `shareMax`, and if their
 * number is at most `factorMax` times the number that random timing would give.
 */
const BY_CHANCE = { shareMax: 0.25, factorMax: 2 }
const ACCESS_RULES = 'access rules'

/** Whether a write only issued an earlier lease for the same path, which the request for the next one does not need. */
const isEarlierLease = (write: LoggedRequest, request: LoggedRequest): boolean =>
  write.operation.action === 'lease' && write.path === request.path

const nameMountSetup = ({ namespace, mount }: Operation): Subject => `mounted ${namespace} ${hideIds(mount)}`

export class RelatedWrites {
  readonly #log: RequestLog
  readonly #logTime: number
  /**
   * Maps each token, path, name or mount that a refused request needs to the rows of the writes that change it, sorted
   * by time.
   */
  readonly #writes = new Map<Subject, number[]>()

  /** Indexes the writes that the `refused` rows may depend on. `rows` are all requests, and must be sorted by time. */
  constructor(log: RequestLog, rows: Uint32Array, refused: readonly number[]) {
    this.#log = log
    this.#logTime = Math.max(1, log.at(rows.at(-1) ?? 0).ended - log.at(rows[0] ?? 0).began)
    for (const row of refused) {
      const request = log.at(row)
      for (const subject of [...this.#listNeeded(request), ...this.#listDeciding(request)])
        this.#writes.set(subject, [])
    }
    for (const row of refused.length === 0 ? [] : rows)
      for (const subject of this.#listWritten(log.at(row))) this.#writes.get(subject)?.push(row)
  }

  /**
   * Returns a write that the request may depend on, or null if there is none in the LAG_MAX milliseconds before it. A
   * write with `isClose` is preferred, and among equals, the latest.
   */
  find(request: LoggedRequest): RelatedWrite | null {
    const found = this.#listNeeded(request).flatMap((subject): RelatedWrite[] => {
      const { before, total } = this.#findAround(subject, request.began)
      if (before === null || isEarlierLease(before, request)) return []
      const age = Math.max(0, request.began - before.ended)
      if (age > LAG_MAX) return []
      // If the node knew the token, its login is related but never close. A standby may still lack the groups that the
      // login wrote, but every request of a short job comes soon after its login, so the timing proves nothing.
      if (subject === request.token && this.#log.detailsAt(request.row).isTokenKnown)
        return [{ row: before.row, subject, age, isClose: false }]
      const isRare = age <= CLOSE.timeMax && age * total <= CLOSE.shareMax * this.#logTime
      // A recent write of the exact path or name is close even if such writes are frequent. For example, a rotation
      // explains a failed decryption even if the key is rotated all the time.
      const isJustChanged = typeof subject === 'number' && before.operation !== request.operation && age <= CLOSE.time
      return [{ row: before.row, subject, age, isClose: isRare || isJustChanged }]
    })
    return found.toSorted((a, b) => Number(b.isClose) - Number(a.isClose) || a.age - b.age)[0] ?? null
  }

  /** Returns the latest write of each token, path, name or mount that a refused request may depend on. */
  list(request: LoggedRequest): readonly LoggedRequest[] {
    return this.#listNeeded(request)
      .flatMap((subject) => this.#findAround(subject, request.began).before ?? [])
      .filter((write) => !isEarlierLease(write, request))
  }

  /** Returns whether a request came within `lag` milliseconds of a related write. */
  followsAnyWrite(request: LoggedRequest, lag: number): boolean {
    const subjects = new Set(this.#listNeeded(request))
    // A node that knows a token has applied its login, and no policy applies to a request without a token.
    if (this.#log.detailsAt(request.row).isTokenKnown) subjects.delete(request.token)
    if (request.token === NO_TOKEN) subjects.delete(ACCESS_RULES)
    return this.#follows(request, [...subjects], lag)
  }

  /**
   * Returns whether a request came within `lag` milliseconds of a deciding write. Such a write changes what the refusal
   * directly depends on, such as a policy for a 403.
   */
  followsDecidingWrite(request: LoggedRequest, lag: number): boolean {
    return this.#follows(request, this.#listDeciding(request), lag)
  }

  /** Returns whether chance explains how many refused `rows` came within `lag` milliseconds of a deciding write. */
  followByChance(rows: readonly number[], lag: number): boolean {
    let [following, expected] = [0, 0]
    for (const row of rows) {
      const request = this.#log.at(row)
      if (this.followsDecidingWrite(request, lag)) following += 1
      for (const subject of this.#listDeciding(request))
        expected += ((this.#writes.get(subject)?.length ?? 0) * lag) / this.#logTime
    }
    return following < BY_CHANCE.shareMax * rows.length && following <= BY_CHANCE.factorMax * expected
  }

  #follows(request: LoggedRequest, subjects: readonly Subject[], lag: number): boolean {
    return subjects.some((subject) => {
      const { before } = this.#findAround(subject, request.began)
      return before !== null && request.began - before.ended <= lag && !isEarlierLease(before, request)
    })
  }

  /** Whether the token, path or mount that a write changed was written again before `time`. */
  isRepeated({ row, subject }: RelatedWrite, time: number): boolean {
    return this.#findAround(subject, time).before?.row !== row
  }

  /** Whether a request correctly got a 404, because its path had been deleted, or was created only later. */
  isAbsent(request: LoggedRequest): boolean {
    if (request.refusal !== 'not found') return false
    const { before, after } = this.#findAround(request.path, request.began)
    if (before !== null) return isDeletion(before.operation)
    // The next write counts as the creation, because many engines log a creation as an update. Only a KV version above
    // 1 shows that the secret existed before.
    return after !== null && !isDeletion(after.operation) && !(after.version > 1)
  }

  /**
   * Whether a request wrongly got a 404, because the active node had already confirmed a write to exactly that path.
   */
  isPresent(request: LoggedRequest): boolean {
    const { refusal, method, operation, wantedVersion, began, ended, path } = request
    if (refusal !== 'not found' || method === 'list' || wantedVersion !== LATEST) return false
    // Each token has its own cubbyhole, so a write to the same path may have gone to another token's cubbyhole.
    if (operation.engine === 'cubbyhole') return false
    const { before, after } = this.#findAround(path, began)
    if (before === null || before.ended > began || began - before.ended > LAG_MAX) return false
    if (isDeletion(before.operation) || (after !== null && after.began <= ended)) return false
    return before.operation.key === operation.key
  }

  /**
   * Whether the node that handled a request did not know its token, although that token had been issued at most
   * `CLOSE.timeMax` milliseconds earlier.
   */
  lacksNewToken(request: LoggedRequest): boolean {
    if (this.#log.detailsAt(request.row).isTokenKnown) return false
    const { before } = this.#findAround(request.token, request.began)
    return before !== null && request.began - before.ended <= CLOSE.timeMax
  }

  #findAround(
    subject: Subject,
    time: number,
  ): { before: LoggedRequest | null; after: LoggedRequest | null; total: number } {
    const rows = this.#writes.get(subject) ?? []
    // Search slightly before `time`, so that a retry that is itself a write is not found as the write before it.
    const next = countUpTo(rows, time - 1e-3, (row) => this.#log.at(row).began)
    const read = (row: number | undefined): LoggedRequest | null => (row === undefined ? null : this.#log.at(row))
    return { before: read(rows[next - 1]), after: read(rows[next]), total: rows.length }
  }

  #listDeciding(request: LoggedRequest): readonly Subject[] {
    const { row, refusal, path, operation } = request
    if (refusal === 'permission denied') return [nameMountSetup(operation), ...listAccessRules(request)]
    // Outside KV, a write to another path with the same name also counts. For example, `issue/web` needs `roles/web`.
    return [nameMountSetup(operation), path, ...(isKv(operation) ? [] : [this.#log.detailsAt(row).name])]
  }

  #listNeeded({ row, token, path, operation, refusal }: LoggedRequest): readonly Subject[] {
    const { name, isTokenKnown } = this.#log.detailsAt(row)
    const { namespace, mount, engine } = operation
    const subjects: Subject[] = [path, nameMountSetup(operation)]
    if (token !== NO_TOKEN && (!isTokenKnown || refusal === 'permission denied')) subjects.push(token)
    // A KV secret depends on no other secret. In any other engine, a request may need anything that was written to its
    // mount.
    if (engine === '' || !isKv(operation)) subjects.push(name, `in ${namespace} ${mount}`)
    if (refusal !== 'not found' && refusal !== 'invalid request') subjects.push(ACCESS_RULES)
    return subjects
  }

  #listWritten({ row, refusal, operation, issued, wrapping, path, folders }: LoggedRequest): readonly Subject[] {
    if (refusal !== null) return []
    const { action, namespace, mount, key, engine } = operation
    const subjects: Subject[] = [issued, wrapping].filter((token) => token !== NO_TOKEN)
    if (isRead(action) || action === 'login' || action === 'renew' || action === 'revoke') return subjects
    subjects.push(path, ...folders, this.#log.detailsAt(row).name, `in ${namespace} ${mount}`)
    // A request below `sys/leases` needs the lease that another mount has issued.
    if (action === 'lease') subjects.push(`in ${namespace} sys`)
    const rule = nameChangedRule(operation)
    if (rule !== null) subjects.push(rule)
    const mounted = mount === 'sys' ? /^(?:mounts\/|(?=auth\/))(.+?)(?:\/tune)?$/.exec(key)?.[1] : undefined
    if (mounted !== undefined) subjects.push(`mounted ${namespace} ${mounted}`)
    else if (engine === 'identity' || (mount === 'sys' && !key.startsWith('wrapping/'))) subjects.push(ACCESS_RULES)
    else if (isKv(operation) && key === 'config') subjects.push(nameMountSetup(operation))
    return subjects
  }
}
