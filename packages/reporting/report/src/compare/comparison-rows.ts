/** The figures of a comparison, defined once: rows of JSON, from which the table, CSV and Markdown are made. */

import {
  activeShare,
  clientsOf,
  failedShare,
  jobTime,
  lineOf,
  oldValueShare,
  estimateBusy,
  estimateCapacity,
  failedInterval,
  findObstacle,
  judge,
  listParts,
  missedHandOverInterval,
  missedHandOverShare,
  oldValueInterval,
  selectClients,
  wrongShare,
  writeCode,
  writesPerJob,
  type AcrossClusters,
  type MitigationResult,
  type ComparedMitigation,
  type Interval,
  type Snippet,
  type Verdict,
  type Workload,
} from '@fourtwelve/comparison'
import { formatDuration, micros, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import { hasOwnRetries, type ClientLoad, type Part } from '@fourtwelve/scenario'

export interface FigureRow {
  readonly mitigation: string
  readonly jobs: number
  readonly failed: number
  /** Like all shares, this is a number from 0 to 1. */
  readonly failed_share: number
  /** The 95% confidence interval of `failed_share`. */
  readonly failed_interval: readonly [number, number]
  /** Jobs that succeeded, but missed their own write. */
  readonly old_value: number
  readonly old_value_share: number
  readonly old_value_interval: readonly [number, number]
  /** Jobs that succeeded, but missed the write of another job. Parts of sweeps before format 3 lack these two. */
  readonly missed_hand_over?: number
  readonly missed_hand_over_share?: number
  /** The times within which 50% and 95% of the jobs finish. A time is null if too many jobs fail. */
  readonly job_time_ms: { readonly p50: number | null; readonly p95: number | null }
  /** The share of operations that the active node handled, completely or in part. */
  readonly active_share: number
  /** The mean number of storage keys that a job writes or deletes. */
  readonly writes_per_job: number
  /** A short summary of the edit that the mitigation needs. */
  readonly change: string
}

/** Saved sweeps of format 1 lack these figures, and those before format 5 have only `active_busy` and `parts`. */
export interface SituationFigures {
  /** The share of its time that the active node is busy, with other traffic. Above 1, it is overloaded. */
  readonly active_busy: number
  /** The share of its time that the busiest standby is busy. */
  readonly standby_busy: number
  /** The rate of jobs at which the first node is full. Null if the jobs caused no work. */
  readonly max_jobs_per_second: number | null
  /** The parts of the deployment that the mitigation changes. */
  readonly parts: readonly Part[]
}

export interface ComparisonRow extends Required<FigureRow>, SituationFigures {
  readonly missed_hand_over_interval: readonly [number, number]
  /** The share of jobs that failed, read a stale value or missed a hand-over. */
  readonly wrong_share: number
  /** The number of stale reads, whether or not a job depends on them. */
  readonly stale_reads: number
  readonly by_client: readonly { readonly name: string; readonly jobs: number; readonly wrong_share: number }[]
  /**
   * The lag up to which no job fails, and none reads a stale value unless some did in the sample. It is null if jobs
   * failed in the sample, if the limit is unknown, or if no lag makes a job fail.
   */
  readonly holds_up_to_ms: number | null
  /** Whether no lag makes a job fail or read a stale value. */
  readonly holds_at_any_lag: boolean
  readonly verdict: Verdict
  /** Why the user cannot deploy the mitigation, or null. */
  readonly obstacle: string | null
  /** The well-known clients that behave like this row by default, or null. */
  readonly clients: string | null
  readonly code: readonly Snippet[]
  /** Why requests were rejected, without 412s: `403 permission denied`. */
  readonly rejections: Readonly<Record<string, number>>
  /**
   * Whether a performance secondary accepts tokens of the primary, or jobs read there what they wrote in the primary.
   * Null if that was not measured, as with `--live` or OpenBao.
   */
  readonly works_across_clusters: boolean | null
  /** The run's fingerprint, which the playground also shows. It is null for several runs, and with `--live`. */
  readonly fingerprint: string | null
}

export function comparisonRow(
  result: ComparedMitigation,
  { scenario, acrossClusters: across }: { readonly scenario: Workload; readonly acrossClusters: AcrossClusters | null },
): ComparisonRow {
  const { mitigation, totals } = result
  const verdict = judge(result, scenario)
  // An unconfirmed limit is only an upper bound. A row that works by luck keeps it, as the reason for that verdict.
  const limit = result.isUnconfirmed === true && verdict !== 'by-luck' ? null : result.limit
  const { name } = mitigation
  return {
    ...figureRow(result, scenario),
    missed_hand_over_interval: roundInterval(missedHandOverInterval(totals)),
    wrong_share: rounded(wrongShare(totals)),
    stale_reads: totals.staleReads,
    by_client: scenario.clients.map((client) => {
      const own = selectClients(totals, [client.name])
      return { name: labelClient(client, scenario), jobs: own.jobs, wrong_share: rounded(wrongShare(own)) }
    }),
    holds_up_to_ms: limit === 'any' ? null : toMs(limit),
    holds_at_any_lag: limit === 'any' && verdict !== 'not-enough',
    verdict,
    obstacle: findObstacle(mitigation, scenario),
    clients:
      name === 'none' && scenario.clients.some((client) => client.mitigation !== name || hasOwnRetries(client))
        ? null
        : clientsOf(mitigation),
    code: writeCode(mitigation, scenario),
    rejections: totals.rejections,
    works_across_clusters: across === null ? null : across.token.has(name) || across.secret.has(name),
    fingerprint: totals.fingerprint,
  }
}

export function figureRow(
  { mitigation, totals }: MitigationResult,
  workload: Workload,
): Required<FigureRow> & SituationFigures {
  const { jobs, failed, oldValue } = totals
  return {
    mitigation: mitigation.name,
    jobs,
    failed,
    failed_share: rounded(failedShare(totals)),
    failed_interval: roundInterval(failedInterval(totals)),
    old_value: oldValue,
    old_value_share: rounded(oldValueShare(totals)),
    old_value_interval: roundInterval(oldValueInterval(totals)),
    missed_hand_over: totals.missedHandOver,
    missed_hand_over_share: rounded(missedHandOverShare(totals)),
    job_time_ms: { p50: toMs(jobTime(totals, 50)), p95: toMs(jobTime(totals, 95)) },
    active_share: rounded(activeShare(totals)),
    writes_per_job: rounded(writesPerJob(totals)),
    change: lineOf(mitigation, workload),
    active_busy: rounded(estimateBusy({ totals }, workload)),
    standby_busy: rounded(totals.standbyLoad),
    max_jobs_per_second: estimateCapacity({ totals }, workload)?.jobsPerSecond ?? null,
    parts: listParts(mitigation, workload),
  }
}

/** Labels a client by its program if several programs share one flow, because their names are then generated. */
export function labelClient({ name, sessionName = name, program }: ClientLoad, { clients }: Workload): string {
  const sharing = clients.filter((client) => (client.sessionName ?? client.name) === sessionName).length
  if (sharing === 1 || program === undefined) return name
  return sharing === clients.length ? program : `${sessionName} (${program})`
}

/** Returns the share of the jobs that did not fail, but lacked a write that they depend on. */
export const addOutdatedShares = ({ old_value_share: old, missed_hand_over_share: missed = 0 }: FigureRow): number =>
  old + missed

const DIGITS = 10_000
/** Rounds a share. Small shares keep two significant digits, so that a rare failure does not become 0. */
const rounded = (share: number): number =>
  share < 0.001 ? Number(share.toPrecision(2)) : Math.round(share * DIGITS) / DIGITS

const roundInterval = ({ low, high }: Interval): readonly [number, number] => [rounded(low), rounded(high)]

const toMs = (time: Micros | null): number | null => (time === null ? null : time / MICROS_PER_MS)

const TIME_DIGITS = 2

export const formatJobTime = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(TIME_DIGITS))))

const LAG_DIGITS = 3

export const formatLagMs = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(LAG_DIGITS))))
