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
import type { ClientLoad, Part } from '@fourtwelve/scenario'

export interface FigureRow {
  readonly mitigation: string
  readonly jobs: number
  readonly failed: number
  /** 0 to 1, as all shares. */
  readonly failed_share: number
  /** The true share is between the two with a probability of 95 %. */
  readonly failed_interval: readonly [number, number]
  /** Jobs that succeeded, but missed their own write. */
  readonly old_value: number
  readonly old_value_share: number
  readonly old_value_interval: readonly [number, number]
  /** Jobs that succeeded, but missed the write of another job. Parts of sweeps before format 3 lack these two. */
  readonly missed_hand_over?: number
  readonly missed_hand_over_share?: number
  /** The time in which so many of 100 jobs are done. Null if they never are, because more jobs fail. */
  readonly job_time_ms: { readonly p50: number | null; readonly p95: number | null }
  /** Operations that the active node handled, completely or in part. */
  readonly active_share: number
  /** Keys written to storage. */
  readonly writes_per_job: number
  /** The line to change. */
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
  /** Every part that has to change. */
  readonly parts: readonly Part[]
}

export interface ComparisonRow extends Required<FigureRow>, SituationFigures {
  readonly missed_hand_over_interval: readonly [number, number]
  /** Jobs that failed, read an old value or missed a hand-over. */
  readonly wrong_share: number
  /** Whether or not a job depends on them. */
  readonly stale_reads: number
  readonly by_client: readonly { readonly name: string; readonly jobs: number; readonly wrong_share: number }[]
  /** The lag up to which the counts that are 0 stay so. Null if jobs fail, and if they hold at any lag. */
  readonly holds_up_to_ms: number | null
  readonly holds_at_any_lag: boolean
  readonly verdict: Verdict
  /** Why the user cannot follow it. Null if she can. */
  readonly obstacle: string | null
  /** The clients that behave like this by default. Null if none does. */
  readonly clients: string | null
  readonly code: readonly Snippet[]
  /** Why requests were rejected, without 412s: `403 permission denied`. */
  readonly rejections: Readonly<Record<string, number>>
  /**
   * Whether a performance secondary accepts tokens of the primary, or jobs read there what they wrote in the primary.
   * Null with `--live`.
   */
  readonly works_across_clusters: boolean | null
  /** Of the only run, as the playground shows it. Null for several runs, and with `--live`. */
  readonly fingerprint: string | null
}

export function comparisonRow(
  result: ComparedMitigation,
  { scenario, acrossClusters: across }: { readonly scenario: Workload; readonly acrossClusters: AcrossClusters | null },
): ComparisonRow {
  const { mitigation, limit, totals } = result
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
    holds_at_any_lag: limit === 'any',
    verdict: judge(result, scenario),
    obstacle: findObstacle(mitigation, scenario),
    clients:
      name === 'none' && scenario.clients.some((client) => client.mitigation !== name) ? null : clientsOf(mitigation),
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
    parts: listParts(mitigation),
  }
}

/** A flow that several programs share has made-up names, so there the program tells them apart. */
export function labelClient({ name, sessionName = name, program }: ClientLoad, { clients }: Workload): string {
  const sharing = clients.filter((client) => (client.sessionName ?? client.name) === sessionName).length
  if (sharing === 1 || program === undefined) return name
  return sharing === clients.length ? program : `${sessionName} (${program})`
}

/** Returns the share of the jobs that did not fail, but lacked a write that they depend on. */
export const addOutdatedShares = ({ old_value_share: old, missed_hand_over_share: missed = 0 }: FigureRow): number =>
  old + missed

const DIGITS = 10_000
/** A rare failure must not be rounded to none. */
const rounded = (share: number): number =>
  share < 0.001 ? Number(share.toPrecision(2)) : Math.round(share * DIGITS) / DIGITS

const roundInterval = ({ low, high }: Interval): readonly [number, number] => [rounded(low), rounded(high)]

const toMs = (time: Micros | null): number | null => (time === null ? null : time / MICROS_PER_MS)

/** `28%`, and `28 ±5%` if the interval is wider than the digits that are shown. Small shares keep one digit. */
export function percent(share: number, [low, high]: readonly [number, number] = [share, share]): string {
  if (share < 0.01) return `${Number((share * 100).toPrecision(1))}%`
  const whole = share >= 1 ? Math.round(share * 100) : Math.min(99, Math.round(share * 100))
  const spread = Math.round(((high - low) / 2) * 100)
  return share === 1 || spread < 1 ? `${whole}%` : `${whole} ±${spread}%`
}

const TIME_DIGITS = 2

export const formatJobTime = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(TIME_DIGITS))))

const LAG_DIGITS = 3

export const formatLagMs = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(LAG_DIGITS))))
