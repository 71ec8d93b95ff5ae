/** The columns of a comparison's table, in the terminal and in Markdown. */

import { SEARCHED_LAG_MAX, type Workload } from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { hasHandOver } from '@fourtwelve/scenario'
import type { Column } from '@fourtwelve/text/table'
import { formatShare } from '@fourtwelve/text'
import { formatJobTime, formatLagMs, type ComparisonRow } from './comparison-rows.ts'

export interface Figure extends Column {
  readonly help: string
  readonly text: (row: ComparisonRow) => string
}

/**
 * Formats a share of the sampled jobs as `28%`, or as `28 ±5%` if its interval is wide enough to show. A share of 0 is
 * "none of N", because a sample without failures does not prove that there are none.
 */
function formatSampled(jobs: number, share: number, [low, high]: readonly [number, number]): string {
  if (share === 0) return `none of ${jobs}`
  const spread = share < 0.01 || share === 1 ? 0 : Math.round(((high - low) / 2) * 100)
  return spread < 1 ? formatShare(share) : formatShare(share).replace('%', ` ±${spread}%`)
}

const MISSED: Figure = {
  title: 'missed',
  align: 'right',
  help: "jobs that missed another job's write",
  text: (row) => formatSampled(row.jobs, row.missed_hand_over_share, row.missed_hand_over_interval),
}

/** Leaves the limit empty if jobs failed or read a stale value, because it would read as an all-clear. */
export function formatLimit(row: ComparisonRow, orMore: string = ' or more'): string {
  const { wrong_share: wrong, holds_at_any_lag: isAny, holds_up_to_ms: ms, verdict } = row
  if (wrong > 0) return ''
  if (verdict === 'unconfirmed') return 'unknown'
  if (ms === null) return isAny ? 'any lag' : ''
  return `${formatLagMs(ms)}${ms * MICROS_PER_MS === SEARCHED_LAG_MAX ? orMore : ''}`
}

/** A failed job skips its later requests, so the rate of a row with failures is only an upper bound. */
export const MAX_RATE: Figure = {
  title: 'max/s',
  importance: 7,
  align: 'right',
  help: 'the jobs a second at which the first node is full (an upper bound if jobs fail)',
  text: ({ max_jobs_per_second: rate, failed }) => (rate === null ? '-' : `${failed > 0 ? '<' : ''}${rate}`),
}

const MAIN_FIGURES: readonly Figure[] = [
  { title: 'mitigation', align: 'left', help: '', text: ({ mitigation }) => mitigation },
  {
    title: 'failed',
    align: 'right',
    help: '',
    text: (row) => formatSampled(row.jobs, row.failed_share, row.failed_interval),
  },
  {
    title: 'stale',
    align: 'right',
    help: 'jobs that read a value older than their own write',
    text: (row) => formatSampled(row.jobs, row.old_value_share, row.old_value_interval),
  },
  MISSED,
  {
    title: 'safe up to',
    align: 'right',
    help: 'the highest lag at which no job fails or reads a stale value',
    text: formatLimit,
  },
  {
    title: 'p95',
    importance: 6,
    align: 'right',
    help: 'the time in which 95% of jobs finish (never if over 5% fail)',
    text: ({ job_time_ms }) => (job_time_ms.p95 === null ? 'never' : formatJobTime(job_time_ms.p95)),
  },
  {
    title: 'busy',
    importance: 5,
    align: 'right',
    help: 'the load on the active node',
    text: ({ active_busy }) => formatShare(active_busy),
  },
  MAX_RATE,
  { title: 'needs', importance: 4, align: 'left', help: '', text: ({ parts }) => parts.join(', ') },
]

const ALL_FIGURES: readonly Figure[] = [
  ...MAIN_FIGURES,
  {
    title: 'active',
    importance: 2,
    align: 'right',
    help: 'the share of operations that reach the active node',
    text: ({ active_share }) => formatShare(active_share),
  },
  {
    title: 'writes',
    importance: 1,
    align: 'right',
    help: 'storage writes for each job',
    text: ({ writes_per_job }) => writes_per_job.toFixed(1),
  },
  { title: 'change', importance: 3, align: 'left', help: '', text: ({ change }) => change },
]

export const listFigures = ({ clients }: Workload, showsAll: boolean): readonly Figure[] =>
  (showsAll ? ALL_FIGURES : MAIN_FIGURES).filter((figure) => figure !== MISSED || hasHandOver(clients))

export const writeLegend = (figures: readonly Figure[]): string =>
  figures.flatMap(({ title, help }) => (help === '' ? [] : [`${title}: ${help}.`])).join(' ')
