/** Cuts the requests of a log into jobs, by following each token from the response that issued it. */

import type { Caller } from '../log/caller.ts'
import { canGiveSecretId, isWrite, type Operation } from '../log/operation.ts'
import { NO_TOKEN, type LoggedRequest, type RequestLog } from '../log/request-log.ts'
import { BEFORE_JOB, findLogin, findTrait, type Job, type Step } from './job.ts'

/** After this many milliseconds, a token counts as old: what it does then is a job of its own. */
const JOB_TIME_MAX = 30_000
/** The requests of an old token belong to one job until it pauses for longer, in milliseconds. */
const OLD_PAUSE_MAX = 1_000
/** A job with as many steps takes only those that show something new. */
const STEPS_MAX = 12
const TELLING_STEPS_MAX = 8
/** Further children are jobs of their own, as are those of an old token. */
const CHILDREN_MAX = 2
/** The clocks of nodes differ, so a token may be used before it is issued, and its parent, too. */
const ANCESTORS_MAX = 8

/** A scenario cannot wrap a response. A wrapping token is a new service token, and so is a child. */
export const WRAPPING: Operation = { action: 'child', namespace: '', engine: 'system', mount: 'sys', key: 'wrapping' }

interface OpenJob {
  readonly began: number
  caller: Caller
  readonly steps: Step[]
  /** By their path, the positions of its writes. */
  readonly written: Map<number, number>
  readonly tokens: number[]
  ended: number
}

export interface Findings {
  /** Tokens that were issued while the log was written, but by no response in it. */
  readonly missingLogins: number
}

/** `rows` are sorted by time. */
export function findJobs(log: RequestLog, rows: Uint32Array, onJob: (job: Job) => void): Findings {
  /** A token that is older may come from a time that the log does not cover. */
  let start = log.at(rows[0] ?? 0).began
  let previous = start
  const births = new Map<number, number>()
  const logins = new Map<string, LoggedRequest>()
  for (const row of rows) {
    const request = log.at(row)
    for (const token of [request.issued, request.wrapping]) if (token !== NO_TOKEN) births.set(token, row)
    if (request.operation.action === 'login') logins.set(request.caller.role, request)
  }
  /** In the order in which they began. */
  const open: OpenJob[] = []
  let closed = 0
  const jobOfToken = new Map<number, OpenJob>()
  const placedEarly = new Set<number>()
  /** When each was handed out. */
  const secretIds = new Map<number, number>()
  let missingLogins = 0

  const openJob = ({ began, caller }: Pick<LoggedRequest, 'began' | 'caller'>): OpenJob => {
    const job = { began, caller, steps: [], written: new Map(), tokens: [], ended: began }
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
    onJob(job)
  }
  /** The parent is old, and may create children for many jobs at once. */
  const openChildJob = (request: LoggedRequest, child: number): void => {
    const job = openJob(request)
    adopt(job, NO_TOKEN)
    addStep(job, request, 0)
    adopt(job, child)
  }
  const restoreLogin = (request: LoggedRequest): void => {
    const login = logins.get(request.caller.role)
    missingLogins += 1
    births.set(request.token, BORN)
    if (login === undefined) return
    const job = openJob({ began: request.began, caller: login.caller })
    addStep(job, { ...login, began: request.began, ended: NaN }, 0)
    adopt(job, request.token)
  }

  const place = (request: LoggedRequest, depth: number): void => {
    const { token, issued, wrapping, operation, began } = request
    if (wrapping !== NO_TOKEN)
      openChildJob({ ...request, operation: WRAPPING, caller: { ...request.caller, role: 'unwrap' } }, wrapping)
    if (canGiveSecretId(operation)) secretIds.set(request.path, request.ended)
    if (operation.action === 'login') {
      const job = openJob(request)
      addStep(job, request, 0)
      const age = Math.max(0, began - (secretIds.get(request.path) ?? -Infinity))
      if (age <= JOB_TIME_MAX) job.steps[0] = { operation, token: 0, pause: age, readsBack: BEFORE_JOB }
      return adopt(job, issued)
    }
    if (token === NO_TOKEN) return
    const birth = births.get(token)
    if (birth === undefined && request.tokenIssued >= start) restoreLogin(request)
    else if (birth !== undefined && birth !== BORN && depth < ANCESTORS_MAX) {
      births.set(token, BORN)
      placedEarly.add(birth)
      place(log.at(birth), depth + 1)
    }
    const known = jobOfToken.get(token)
    const isNew = known !== undefined && (findLogin(known.steps) !== null || known.tokens.indexOf(token) > 0)
    if (operation.action.endsWith('child')) {
      if (!isNew || known.tokens.length > CHILDREN_MAX || !takes(known, request)) return openChildJob(request, issued)
      addStep(known, request, known.tokens.indexOf(token))
      return adopt(known, issued)
    }
    if (isNew) return takes(known, request) ? addStep(known, request, known.tokens.indexOf(token)) : undefined
    const goesOn =
      known !== undefined &&
      (findWrite(known, request) === null
        ? began - known.ended <= OLD_PAUSE_MAX && known.steps.length < STEPS_MAX
        : takes(known, request))
    const job = goesOn ? known : openJob(request)
    if (!goesOn) adopt(job, token)
    addStep(job, request, 0)
  }

  for (const row of rows) {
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
  return { missingLogins }
}

/** In place of a row: the token has had its job. */
const BORN = -1
/** More jobs within their time than any cluster starts. The oldest ends early. */
const OPEN_JOBS_MAX = 50_000

const findWrite = (job: OpenJob, { operation, path }: LoggedRequest): number | null =>
  operation.action === 'read' ? (job.written.get(path) ?? null) : null

function takes(job: OpenJob, request: LoggedRequest): boolean {
  const { steps } = job
  if (steps.length < STEPS_MAX) return true
  const trait = findTrait({ operation: request.operation, token: 0, pause: 0, readsBack: findWrite(job, request) })
  return trait !== null && steps.length < STEPS_MAX + TELLING_STEPS_MAX && !steps.map(findTrait).includes(trait)
}

function addStep(job: OpenJob, request: LoggedRequest, token: number): void {
  const { operation, began, ended, path, caller } = request
  const step = { operation, token, pause: Math.max(0, began - job.ended), readsBack: findWrite(job, request) }
  if (isWrite(operation.action)) job.written.set(path, job.steps.length)
  if (operation.action === 'delete') job.written.delete(path)
  job.steps.push(step)
  job.ended = Number.isNaN(job.ended) ? ended : Math.max(job.ended, ended)
  // One program may log in for another. The one that uses the token meets the 412.
  if (job.steps.length === 2 && caller.program !== job.caller.program)
    job.caller = { ...job.caller, program: caller.program }
}
