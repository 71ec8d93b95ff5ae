/** The figures of a comparison, defined once: rows of JSON, from which the table, CSV and Markdown are made. */

import {
  activeShare,
  clientsOf,
  failedShare,
  jobTime,
  lineOf,
  oldValueShare,
  shareInterval,
  writesPerJob,
  type AcrossClusters,
  type MitigationResult,
  type Snippet,
} from '@fourtwelve/comparison'
import { formatDuration, micros, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import type { Column } from './text-table.ts'

export interface FigureRow {
  readonly mitigation: string
  readonly jobs: number
  readonly failed: number
  /** 0 to 1, as all shares. */
  readonly failed_share: number
  /** The true share is between the two with a probability of 95 %. */
  readonly failed_interval: readonly [number, number]
  /** Jobs that succeeded, but read an old value. */
  readonly old_value: number
  readonly old_value_share: number
  readonly old_value_interval: readonly [number, number]
  /** The time in which so many of 100 jobs are done. Null if they never are, because more jobs fail. */
  readonly job_time_ms: { readonly p50: number | null; readonly p95: number | null }
  /** Operations that the active node handled, completely or in part. */
  readonly active_share: number
  /** Keys written to storage. */
  readonly writes_per_job: number
  /** The line to change. */
  readonly change: string
}

export interface ComparisonRow extends FigureRow {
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

export function comparisonRow(result: MitigationResult, across: AcrossClusters | null): ComparisonRow {
  const { name, changes } = result.mitigation
  return {
    ...figureRow(result),
    clients: clientsOf(result.mitigation),
    code: changes.flatMap(({ code }) => code),
    rejections: result.totals.rejections,
    works_across_clusters: across === null ? null : across.token.has(name) || across.secret.has(name),
    fingerprint: result.totals.fingerprint,
  }
}

export function figureRow({ mitigation, totals }: MitigationResult): FigureRow {
  const { jobs, failed, oldValue } = totals
  return {
    mitigation: mitigation.name,
    jobs,
    failed,
    failed_share: rounded(failedShare(totals)),
    failed_interval: interval(failed, jobs),
    old_value: oldValue,
    old_value_share: rounded(oldValueShare(totals)),
    old_value_interval: interval(oldValue, jobs),
    job_time_ms: { p50: toMs(jobTime(totals, 50)), p95: toMs(jobTime(totals, 95)) },
    active_share: rounded(activeShare(totals)),
    writes_per_job: rounded(writesPerJob(totals)),
    change: lineOf(mitigation),
  }
}

const DIGITS = 10_000
const rounded = (share: number): number => Math.round(share * DIGITS) / DIGITS

function interval(part: number, whole: number): readonly [number, number] {
  const { low, high } = shareInterval(part, whole)
  return [rounded(low), rounded(high)]
}

const toMs = (time: Micros | null): number | null => (time === null ? null : time / MICROS_PER_MS)

interface Figure extends Column {
  readonly help: string
  readonly text: (row: FigureRow) => string
}

/** The columns of the table and of Markdown. */
export const FIGURES: readonly Figure[] = [
  { title: 'mitigation', align: 'left', help: '', text: ({ mitigation }) => mitigation },
  {
    title: 'failed',
    align: 'right',
    help: 'jobs in which a request failed for good',
    text: (row) => percent(row.failed_share, row.failed_interval),
  },
  {
    title: 'old',
    align: 'right',
    help: 'jobs that did not see their own write',
    text: (row) => percent(row.old_value_share, row.old_value_interval),
  },
  {
    title: 'p95',
    importance: 3,
    align: 'right',
    help: 'time in which 95 of 100 jobs are done; forwarding waits for the standby',
    text: ({ job_time_ms }) => (job_time_ms.p95 === null ? 'never' : formatJobTime(job_time_ms.p95)),
  },
  {
    title: 'active',
    importance: 2,
    align: 'right',
    help: 'operations that the active node worked on',
    text: ({ active_share }) => percent(active_share),
  },
  {
    title: 'writes',
    importance: 1,
    align: 'right',
    help: 'storage writes for each job',
    text: ({ writes_per_job }) => writes_per_job.toFixed(1),
  },
  { title: 'change', align: 'left', help: '', text: ({ change }) => change },
]

/** `28%`, and `28 ±5%` if the interval is wider than the digits that are shown. 0% and 100% are exact. */
export function percent(share: number, [low, high]: readonly [number, number] = [share, share]): string {
  const whole = share === 0 ? 0 : share === 1 ? 100 : Math.min(99, Math.round(share * 100))
  const spread = Math.round(((high - low) / 2) * 100)
  if (share > 0 && whole === 0) return '<1%'
  return share === 0 || share === 1 || spread < 1 ? `${whole}%` : `${whole} ±${spread}%`
}

const TIME_DIGITS = 2

export const formatJobTime = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(TIME_DIGITS))))

const LAG_DIGITS = 3

export const formatLagMs = (ms: number): string =>
  formatDuration(micros(Number((ms * MICROS_PER_MS).toPrecision(LAG_DIGITS))))
