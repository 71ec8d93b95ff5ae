/**
 * Finds jobs in a history whose clients are unknown: a job is the request that created a token, and all that used it.
 * Invariant: a job has the outcome that it would have in a scenario, if a request to the same path is a retry.
 */

import {
  isSuccessStatus,
  micros,
  missesWrite,
  readAccess,
  type CallRecord,
  type HistoryRecord,
  type Micros,
  type ReplyRecord,
  type StorageAccess,
  type TokenRecord,
} from '@fourtwelve/protocol'
import type { FinishedJob } from '@fourtwelve/scenario'

/** Only this many of the newest jobs are tracked. */
const JOBS_MAX = 10_000
/** Among the jobs that JOBS_MAX drops, at most this many failed jobs are kept, and as many that read a stale value. */
const WRONG_JOBS_MAX = 1_000
/** If more requests than this have no response yet, the oldest is forgotten. */
const OPEN_MAX = 10_000
/** A job remembers its writes to at most this many paths, and forgets the oldest path first. */
const WRITES_MAX = 100

interface TokenJob {
  readonly began: Micros
  ended: Micros
  readonly operations: Set<number>
  /** The job's last write to each path. */
  readonly written: Map<string, StorageAccess>
  /** The requests, as `METHOD path`, whose last attempt failed. */
  readonly failed: Set<string>
  readsOldValue: boolean
}

export interface TokenJobs {
  observe(record: HistoryRecord): void
  /** Returns the jobs in the order in which they began. */
  jobs(): readonly FinishedJob[]
}

const idOf = (token: TokenRecord | null): string | null =>
  token !== null && 'id' in token && token.id !== undefined ? token.id : null

export function findTokenJobs(): TokenJobs {
  const jobs = new Map<string, TokenJob>()
  const open = new Map<number, CallRecord>()
  let start = micros(0)
  const earlier: Readonly<Record<'failed' | 'old', TokenJob[]>> = { failed: [], old: [] }

  const forgetOldest = (): void => {
    const [oldest] = jobs.values()
    if (jobs.size <= JOBS_MAX || oldest === undefined) return
    const kept = oldest.failed.size > 0 ? earlier.failed : oldest.readsOldValue ? earlier.old : null
    if (kept !== null && kept.length < WRONG_JOBS_MAX) kept.push(oldest)
    deleteOldest(jobs, JOBS_MAX)
  }

  const reply = (record: ReplyRecord): void => {
    const call = open.get(record.id)
    if (call === undefined) return
    open.delete(record.id)
    const created = idOf(record.token)
    if (created !== null && !jobs.has(created)) {
      jobs.set(created, newJob(call.t))
      forgetOldest()
    }
    const job = jobs.get(created ?? idOf(call.token) ?? '')
    if (job !== undefined) addRequest(job, call, record)
  }

  return {
    observe(record) {
      if (record.kind === 'run') start = record.t
      if (record.kind === 'reply') reply(record)
      if (record.kind !== 'call') return
      open.set(record.id, record)
      deleteOldest(open, OPEN_MAX)
    },
    jobs: () =>
      [...earlier.failed, ...earlier.old, ...jobs.values()]
        .toSorted((a, b) => a.began - b.began)
        .map(({ began, ended, operations, failed, readsOldValue }, nth) => ({
          client: '',
          nth,
          outcome: failed.size > 0 ? 'failed' : readsOldValue ? 'old-value' : 'right',
          began: micros(began - start),
          ended: micros(ended - start),
          operations: [...operations],
        })),
  }
}

const newJob = (began: Micros): TokenJob => ({
  began,
  ended: began,
  operations: new Set(),
  written: new Map(),
  failed: new Set(),
  readsOldValue: false,
})

function addRequest(job: TokenJob, call: CallRecord, reply: ReplyRecord): void {
  const { op, method, path } = call
  const { t, status } = reply
  job.ended = t
  job.operations.add(op)
  const request = `${method} ${path}`
  if (!isSuccessStatus(status)) return void job.failed.add(request)
  job.failed.delete(request)
  const access = readAccess(call, reply)
  if (access.lastWritten > 0) job.written.set(path, access)
  else job.readsOldValue ||= [...job.written.values()].some((write) => missesWrite(access, write))
  deleteOldest(job.written, WRITES_MAX)
}

function deleteOldest<K>(map: Map<K, unknown>, max: number): void {
  const [oldest] = map.keys()
  if (map.size > max && oldest !== undefined) map.delete(oldest)
}
