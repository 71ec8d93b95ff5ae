/** Turns the requests of audit logs into clients, and into the load that no client stands for. */

import { MICROS_PER_SECOND, sum, sumBy, type DialectName } from '@fourtwelve/protocol'
import { scaleServiceTimes } from '@fourtwelve/scenario'
import { findLagErrors, type LagErrors, type LagSources } from '../lag/lag-errors.ts'
import { isRead, type Action, type Operation } from '../log/operation.ts'
import type { RequestLog, Settled } from '../log/request-log.ts'
import { addObserved, countStale, NOT_OBSERVED, type Observed } from '../reads/observed.ts'
import { countPeak } from './arrival.ts'
import { chooseClients, createClient, type Client } from './clients.ts'
import { findJobs, type Findings } from './find-jobs.ts'
import { closeGaps, findGaps } from './gaps.ts'
import { PLAIN_STEP } from './job.ts'
import { createKind, Kinds } from './kinds.ts'
import type { Holding } from './pauses.ts'

export interface LogSummary extends Findings, Omit<Settled, 'rows' | 'failedRows' | 'history'> {
  readonly lagErrors: LagErrors
  /** The times of the first and last request that did not fail, in milliseconds since 1970. */
  readonly from: number
  readonly to: number
  /** The number of long periods without a request, which do not count for the rates. */
  readonly gaps: number
  /** The total length of the gaps, in milliseconds. */
  readonly gapTime: number
  /** The number of requests, including those that failed. */
  readonly requests: number
  readonly failed: number
  readonly jobs: number
  readonly observed: Observed
  /** Whether the log has an entry that only a standby writes. */
  readonly hasStandby: boolean
  /** The factor by which the log's average rates are raised, so that the clients model its peak. */
  readonly peakFactor: number
  /** The share of its time that an active node would need for the requests that no client simulates. */
  readonly otherLoad: number
}

export interface LoggedWorkload {
  readonly clients: readonly Client[]
  /** Extra clients that send the writes that another client waits for, if no client from the log does. */
  readonly addedWriters: readonly Client[]
  /** The summary of the audit logs, or null without a usable log. */
  readonly log: LogSummary | null
}

/** A mitigation must last through the busiest ten minutes, if those are clearly above the average. */
const PEAK = { window: 600_000, factorMin: 1.5, requestsMin: 100 }
const LOG_TIME_MIN = 1_000

/** Returns no clients if the log has no job, or only failed requests. */
export function findWorkload(
  log: RequestLog,
  clientsMax: number,
  holding: Holding,
  lagSources: LagSources,
): LoggedWorkload {
  const { rows, failedRows, ...settled } = settleAndBlame(log, lagSources)
  if (rows.length === 0) return { clients: [], addedWriters: [], log: null }
  const times = new Float64Array(rows.length)
  let work = 0
  for (const [at, row] of rows.entries()) {
    const { began, operation } = log.at(row)
    times[at] = began
    work += estimateWork(operation.action)
  }
  const kinds = new Kinds()
  let observed = NOT_OBSERVED
  const starts: number[] = []
  const findings = findJobs(log, rows, failedRows, lagSources.measured, (job) => {
    starts.push(job.began)
    kinds.add(job)
    observed = addObserved(observed, job.observed)
  })

  const [from = 0, to = 0] = [times[0], times.at(-1)]
  const gaps = findGaps(times, Float64Array.from(starts).toSorted())
  const gapTime = sumBy(gaps, ({ length }) => length)
  const logTime = Math.max(LOG_TIME_MIN, to - from - gapTime)
  const peak = countPeak(closeGaps(times, gaps), PEAK.window)
  const factor = peak / PEAK.window / (rows.length / logTime)
  const peakFactor = factor >= PEAK.factorMin && peak >= PEAK.requestsMin ? factor : 1
  const { clients, addedWriters } = chooseClients(kinds.list(), { logTime, gaps, peakFactor, clientsMax, holding })
  const stepLoads = [...clients, ...addedWriters].flatMap(({ kind, rate }) =>
    kind.steps.map(({ operation }) => rate * estimateWork(operation.action)),
  )
  const simulatedLoad = sum(stepLoads)
  const otherLoad = Math.max(0, (1_000 * work * peakFactor) / logTime - simulatedLoad)
  const failed = sum(Object.values(settled.failures))
  const counts = { requests: rows.length + failed, failed, jobs: starts.length, gaps: gaps.length }
  const hasStandby = settled.forwarded + settled.forwardedAway + countStale(observed) > 0
  return {
    clients,
    addedWriters,
    log: { ...findings, ...settled, ...counts, observed, hasStandby, from, to, gapTime, peakFactor, otherLoad },
  }
}

function settleAndBlame(
  log: RequestLog,
  lagSources: LagSources,
): Omit<Settled, 'history'> & Pick<LogSummary, 'lagErrors'> {
  const { history, ...settled } = log.settle()
  return { ...settled, lagErrors: findLagErrors(log, history, lagSources) }
}

const SERVICE_TIMES = scaleServiceTimes('approle')

/** Returns the service time of a request, in seconds. */
const estimateWork = (action: Action): number => SERVICE_TIMES[isRead(action) ? 'read' : 'write'] / MICROS_PER_SECOND

/**
 * Returns the jobs of a typical CI pipeline, for an import without a log. On OpenBao they already have a token, because
 * a standby forwards the requests of a new token, which would hide stale reads.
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
  const steps = own.map((operation, at) => {
    return { ...PLAIN_STEP, operation, pause: at === 0 ? 0 : 10, readsBack: at === own.length - 1 ? at - 1 : null }
  })
  const kind = { ...createKind('YOUR_ROLE', steps), ttl: 1_200 }
  return { clients: [createClient('example', kind, 8)], addedWriters: [], log: null }
}
