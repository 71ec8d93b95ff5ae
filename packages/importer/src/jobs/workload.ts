/** Turns the requests of audit logs into clients, and into the load that no client stands for. */

import { scaleServiceTimes } from '@fourtwelve/comparison'
import { MICROS_PER_SECOND, type DialectName } from '@fourtwelve/protocol'
import { isRead, type Action, type Operation } from '../log/operation.ts'
import type { RequestLog } from '../log/request-log.ts'
import { countPeak } from './arrival.ts'
import { chooseClients, type Client } from './clients.ts'
import { findJobs, type Findings } from './find-jobs.ts'
import { closeGaps, findGaps } from './gaps.ts'
import { Kinds, type TypicalStep } from './kinds.ts'

export interface LogSummary extends Findings {
  /** In milliseconds since 1970. */
  readonly from: number
  readonly to: number
  /** Long times without a request, which do not count for the rates. */
  readonly gaps: number
  /** Of all gaps together, in milliseconds. */
  readonly gapTime: number
  /** With the failed ones. */
  readonly requests: number
  readonly failed: number
  readonly jobs: number
  /** The rates of the clients are those of the log, times this. */
  readonly peakFactor: number
  /** The share of its time that an active node would need for the requests that no client plays. */
  readonly otherLoad: number
}

export interface LoggedWorkload {
  readonly clients: readonly Client[]
  /** Null without a log. */
  readonly log: LogSummary | null
}

/** A mitigation must last through the busiest ten minutes, if those are clearly above the average. */
const PEAK = { window: 600_000, factorMin: 1.5, requestsMin: 100 }
const LOG_TIME_MIN = 1_000

/** Returns no clients if no request with a token succeeded. */
export function findWorkload(log: RequestLog, clientsMax: number): LoggedWorkload {
  const rows = log.sortRows()
  if (rows.length === 0) return { clients: [], log: null }
  const times = new Float64Array(rows.length)
  let work = 0
  for (const [at, row] of rows.entries()) {
    const { began, operation } = log.at(row)
    times[at] = began
    work += estimateWork(operation.action)
  }
  const kinds = new Kinds()
  const starts: number[] = []
  const findings = findJobs(log, rows, (job) => {
    starts.push(job.began)
    kinds.add(job)
  })

  const [from = 0, to = 0] = [times[0], times.at(-1)]
  const gaps = findGaps(times, Float64Array.from(starts).toSorted())
  const gapTime = gaps.reduce((sum, { length }) => sum + length, 0)
  const logTime = Math.max(LOG_TIME_MIN, to - from - gapTime)
  const peak = countPeak(closeGaps(times, gaps), PEAK.window)
  const factor = peak / PEAK.window / (rows.length / logTime)
  const peakFactor = factor >= PEAK.factorMin && peak >= PEAK.requestsMin ? factor : 1
  const clients = chooseClients(kinds.list(), { logTime, gaps, peakFactor, clientsMax })
  const played = clients
    .flatMap(({ kind, rate }) => kind.steps.map(({ operation }) => rate * estimateWork(operation.action)))
    .reduce((sum, load) => sum + load, 0)
  const otherLoad = Math.max(0, (1_000 * work * peakFactor) / logTime - played)
  const failed = log.countFailed()
  const counts = { requests: rows.length + failed, failed, jobs: starts.length, gaps: gaps.length }
  return { clients, log: { ...findings, ...counts, from, to, gapTime, peakFactor, otherLoad } }
}

const SERVICE_TIMES = scaleServiceTimes('approle')

/** In seconds. */
const estimateWork = (action: Action): number => SERVICE_TIMES[isRead(action) ? 'read' : 'write'] / MICROS_PER_SECOND

/**
 * Without a log, the jobs are those of the usual CI pipeline. On OpenBao they have a token already, because a standby
 * forwards the requests of a new one, which would hide its old values.
 */
export function createExampleWorkload(dialect: DialectName): LoggedWorkload {
  const inKv = (action: Action, key: string): Operation => ({
    action,
    namespace: '',
    engine: 'kv',
    mount: 'secret',
    key,
  })
  const operations: readonly Operation[] = [
    { action: 'login', namespace: '', engine: 'approle', mount: 'auth/approle', key: 'login' },
    inKv('read', 'data/db'),
    inKv('update', 'data/build'),
    inKv('read', 'data/build'),
  ]
  const own = dialect === 'openbao' ? operations.slice(1) : operations
  const steps = own.map((operation, at): TypicalStep => {
    return {
      operation,
      token: 0,
      pause: at === 0 ? 0 : 10,
      readsBack: at === own.length - 1 ? at - 1 : null,
      varies: false,
      isLate: false,
    }
  })
  const traits = ['reads-back', 'uses-token', 'writes'] as const
  const kind = { role: 'YOUR_ROLE', isBatch: false, ttl: 1_200, program: null, traits, starts: [], steps }
  const arrival = { rate: 8, isRegular: false, burst: 1, peak: 0 }
  return { clients: [{ name: 'example', kind, others: [], arrival, rate: arrival.rate, adjusted: null }], log: null }
}
