/** Divides the requests of a log into jobs, by following each token from the response that issued it. */

import { isLoginAttempt } from '../log/operation.ts'
import { NO_TOKEN, type LoggedRequest, type RequestLog } from '../log/request-log.ts'
import { Links } from '../reads/links.ts'
import { WriteIndex } from '../reads/write-index.ts'
import { findLogin, type Job } from './job.ts'
import { OldTokens } from './old-tokens.ts'
import { NO_ROW, OpenJob } from './open-job.ts'

/**
 * The longest duration of a job, in milliseconds. After this time the job's token counts as old, and its later requests
 * form new jobs.
 */
const JOB_TIME_MAX = 30_000
/** The most child tokens that belong to one job. Each further child token starts a separate job. */
const CHILDREN_MAX = 2
/**
 * The most generations of parent tokens that are followed when a token appears to be used before it was issued. This
 * happens when the clocks of the nodes differ, and the issuing request is then processed first.
 */
const ANCESTORS_MAX = 8

export interface Findings {
  /**
   * The number of tokens that were issued during the time of the log, but whose login or creation is not in the log.
   */
  readonly missingLogins: number
  /**
   * The roles for which many new tokens are never used. This suggests that their requests are in the log of a node that
   * is missing.
   */
  readonly unusedTokens: readonly UnusedTokens[]
}

interface UnusedTokens {
  readonly role: string
  logins: number
  unused: number
}

/**
 * The limits for reporting a role's unused tokens. At least `countMin` tokens and `shareMin` of its logins must be
 * unused, because some jobs do end with their login. Logins in the last `margin` milliseconds of the log are ignored.
 */
const UNUSED = { countMin: 5, shareMin: 0.2, margin: 1_000 }

function findUnusedTokens(log: RequestLog, rows: Uint32Array): readonly UnusedTokens[] {
  const end = log.at(rows.at(-1) ?? 0).began - UNUSED.margin
  const used = new Set(Float64Array.from(rows, (row) => log.at(row).token))
  const roles = new Map<string, UnusedTokens>()
  for (const row of rows) {
    const { operation, caller, issued, began } = log.at(row)
    if (operation.action !== 'login' || began > end) continue
    const counts = roles.get(caller.role) ?? { role: caller.role, logins: 0, unused: 0 }
    roles.set(caller.role, counts)
    counts.logins += 1
    if (!used.has(issued)) counts.unused += 1
  }
  return [...roles.values()]
    .filter(({ logins, unused }) => unused >= Math.max(UNUSED.countMin, UNUSED.shareMin * logins))
    .toSorted((a, b) => b.unused - a.unused)
}

/**
 * Calls `onJob` for each job in the log, and returns any signs that a node's log is missing. `rows` are the requests
 * that did not fail, and `failedRows` are the others. Both lists must be sorted by time.
 */
export function findJobs(
  log: RequestLog,
  rows: Uint32Array,
  failedRows: Uint32Array,
  measuredLag: number,
  onJob: (job: Job) => void,
): Findings {
  // Requests that a quota refused are left out, because a scenario has no quotas.
  const all = mergeByTime(
    log,
    rows,
    failedRows.filter((row) => log.at(row).refusal !== 'quota'),
  )
  /**
   * The time since which the log has no long gap, in milliseconds since 1970. A token that was issued earlier is not
   * reported as lacking its login.
   */
  let start = log.at(rows[0] ?? 0).began
  let previous = start
  const births = new Map<number, number>()
  const logins = new Map<string, LoggedRequest>()
  for (const row of rows) {
    const request = log.at(row)
    for (const token of [request.issued, request.wrapping]) if (token !== NO_TOKEN) births.set(token, row)
    if (request.operation.action === 'login') logins.set(request.caller.role, request)
  }
  /**
   * The jobs in the order in which they began. The first `closed` of them are finished, and the rest can still get
   * requests.
   */
  const open: OpenJob[] = []
  let closed = 0
  const jobOfToken = new Map<number, OpenJob>()
  const placedEarly = new Set<number>()
  const writes = new WriteIndex(log, rows)
  const links = new Links(log, all, writes)
  const deps = { log, writes, links, measuredLag }
  /** Maps the row of each request that other requests depend on to the job that sent it. */
  const jobOfWrite = new Map<number, OpenJob>()
  /** Maps the `path` of each refused login to its job. For AppRole, that `path` is the digest of the secret ID. */
  const refusedLogins = new Map<number, OpenJob>()
  const oldTokens = new OldTokens()
  let missingLogins = 0

  const openJob = (first: Pick<LoggedRequest, 'began' | 'caller'>): OpenJob => {
    const job = new OpenJob(first, deps)
    open.push(job)
    return job
  }
  const adopt = (job: OpenJob, token: number): void => {
    job.tokens.push(token)
    if (token !== NO_TOKEN) jobOfToken.set(token, job)
    births.set(token, BORN)
  }
  const close = (job: OpenJob): void => {
    closed += 1
    for (const token of job.tokens) if (jobOfToken.get(token) === job) jobOfToken.delete(token)
    for (const row of job.listNeededRows()) jobOfWrite.delete(row)
    oldTokens.forget(job)
    onJob(job.finish())
  }
  const add = (job: OpenJob, request: LoggedRequest): void => {
    job.add(request)
    if (job.listNeededRows().includes(request.row)) jobOfWrite.set(request.row, job)
  }
  const placeLogin = (request: LoggedRequest): void => {
    const login: LoggedRequest = { ...request, operation: { ...request.operation, action: 'login' } }
    const earlier = refusedLogins.get(request.path)
    const job = earlier?.isRetriedBy(login) === true ? earlier : openJob(login)
    add(job, login)
    if (request.refusal === null) adopt(job, request.issued)
    else if (refusedLogins.size < OPEN_JOBS_MAX) refusedLogins.set(request.path, job)
  }
  /**
   * Starts a separate job with a request that creates a child token. The parent is treated as an old token, which may
   * create children for many jobs at once.
   */
  const openChildJob = (request: LoggedRequest, child: number): void => {
    const job = openJob(request)
    adopt(job, NO_TOKEN)
    add(job, request)
    if (request.refusal === null) adopt(job, child)
  }
  const restoreLogin = (request: LoggedRequest): void => {
    const login = logins.get(request.caller.role)
    missingLogins += 1
    births.set(request.token, BORN)
    if (login === undefined) return
    const job = openJob({ began: request.began, caller: login.caller })
    job.add({ ...login, row: NO_ROW, began: request.began, ended: NaN })
    adopt(job, request.token)
  }

  const place = (logged: LoggedRequest, depth: number): void => {
    const { token, issued, operation, refusal, row } = logged
    if (logged.wrapping !== NO_TOKEN) births.set(logged.wrapping, BORN)
    if (operation.action === 'login' || (refusal !== null && isLoginAttempt(operation))) return placeLogin(logged)
    if (token === NO_TOKEN) return
    const birth = births.get(token)
    if (birth === undefined && logged.tokenIssued >= start) restoreLogin(logged)
    else if (birth !== undefined && birth !== BORN && depth < ANCESTORS_MAX) {
      births.set(token, BORN)
      placedEarly.add(birth)
      place(log.at(birth), depth + 1)
    }
    const needed = links.findDependency(row)?.write
    // A wrapping token has no role, so its job gets the role that asked for the wrapping.
    const request =
      needed?.wrapping === token
        ? { ...logged, caller: { ...logged.caller, role: needed.caller.role, isBatch: false } }
        : logged
    const known = jobOfToken.get(token)
    const isNew = known !== undefined && (findLogin(known.steps) !== null || known.tokens.indexOf(token) > 0)
    const writer = needed?.token === token ? jobOfWrite.get(needed.row) : undefined
    const own = isNew ? known : writer?.takes(request) === true ? writer : undefined
    if (operation.action.endsWith('child')) {
      if (own === undefined || own.tokens.length > CHILDREN_MAX || !own.takes(request))
        return openChildJob(request, issued)
      add(own, request)
      return refusal === null ? adopt(own, issued) : undefined
    }
    if (isNew) return add(known, request)
    const job = own ?? oldTokens.findJob(request) ?? openJob(request)
    if (job.steps.length === 0) adopt(job, token)
    add(job, request)
    if (job.tokens[0] === token) oldTokens.remember(job, request)
  }

  for (const row of all) {
    const request = log.at(row)
    if (request.began - previous > JOB_TIME_MAX) start = request.began - JOB_TIME_MAX
    previous = request.began
    for (let job = open[closed]; job !== undefined; job = open[closed]) {
      if (request.began - job.began <= JOB_TIME_MAX && open.length - closed <= OPEN_JOBS_MAX) break
      close(job)
    }
    if (2 * closed > open.length) closed -= open.splice(0, closed).length
    if (!placedEarly.delete(row)) place(request, 0)
  }
  for (const job of open.slice(closed)) close(job)
  return { missingLogins, unusedTokens: findUnusedTokens(log, rows) }
}

function mergeByTime(log: RequestLog, first: Uint32Array, second: Uint32Array): Uint32Array {
  if (second.length === 0) return first
  const timeOf = (row: number | undefined): number => (row === undefined ? Infinity : log.at(row).began)
  let [inFirst, inSecond] = [0, 0]
  return new Uint32Array(first.length + second.length).map(
    () => (timeOf(first[inFirst]) <= timeOf(second[inSecond]) ? first[inFirst++] : second[inSecond++]) ?? 0,
  )
}

/** Replaces a token's row in `births` once the request that issued the token has been assigned to a job. */
const BORN = -1
/**
 * The most jobs that can be open at once, which limits memory use. Beyond it, the oldest job is closed early. No real
 * cluster is expected to start this many jobs within JOB_TIME_MAX.
 */
const OPEN_JOBS_MAX = 50_000
