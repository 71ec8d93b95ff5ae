/** Defines the figures that are compared with a baseline, and how much worse each may be. */

import { formatMeasuredTime } from '@fourtwelve/scenario'
import { formatShare } from '@fourtwelve/text'

/** Maps the name of each figure in JSON to its names in text and in `--tolerance`. */
export const FIGURES = {
  job_time_p50_ms: { title: 'job time p50', flag: 'p50' },
  job_time_p95_ms: { title: 'job time p95', flag: 'p95' },
  job_time_p99_ms: { title: 'job time p99', flag: 'p99' },
  failed_share: { title: 'failed jobs', flag: 'failed' },
  stale_share: { title: 'stale jobs', flag: 'stale' },
  forwarded_share: { title: 'forwarded jobs', flag: 'forwarded' },
  active_requests_per_job: { title: 'active node load', flag: 'load' },
  http_412_per_job: { title: '412 responses', flag: '412s' },
} as const

export type Figure = keyof typeof FIGURES

/** A tolerance is a share, such as 0.1. Infinity accepts any change. */
export interface Tolerances {
  readonly common: number
  readonly byFigure: Readonly<Partial<Record<Figure, number>>>
  /** A time without a tolerance of its own is accepted if it rises by at most this many milliseconds. */
  readonly slackMs?: number
}

export interface FigureChange {
  /** The client is null if the figure covers all clients together. */
  readonly client: string | null
  readonly figure: Figure
  /**
   * The value in the baseline. A percentile of the job time is null, here and in `after`, if it falls on a failed job.
   */
  readonly before: number | null
  readonly after: number | null
  /** `ok` means that the figure is within the tolerance, or better. */
  readonly outcome: 'ok' | 'undecided' | 'worse'
  /**
   * Marks a figure that exceeds its tolerance but counts as `ok`, because something acceptable explains the rise: a
   * gain in another figure, a new client, a tolerated change, or the usual noise between two runs.
   */
  readonly is_accepted?: true
  /** The percentile falls on a failed job in both results, so the values are those of the jobs that succeeded. */
  readonly is_of_succeeded?: true
  /** The sides whose value is not valid, because the machine stalled while it was measured. */
  readonly invalid?: readonly ('before' | 'after')[]
}

export const nameFigure = ({ figure, is_of_succeeded }: FigureChange): string =>
  is_of_succeeded === true ? `${FIGURES[figure].flag} without failures` : FIGURES[figure].title

export const isWorse = ({ outcome }: FigureChange): boolean => outcome === 'worse'
export const isOk = ({ outcome }: FigureChange): boolean => outcome === 'ok'

export const findCounterpart = (change: FigureChange, others: readonly FigureChange[]): FigureChange | undefined =>
  others.find(({ client, figure }) => client === change.client && figure === change.figure)

/** Formats a relative change or a tolerance, which can be negative, unlike a share. */
export const formatPercent = (share: number): string => `${Number((100 * share).toPrecision(3))}%`

export function formatFigure(figure: Figure, value: number | null): string {
  if (value === null) return 'never'
  if (figure.endsWith('_ms')) return formatMeasuredTime(Number((1000 * value).toPrecision(3)))
  return figure.endsWith('_share') ? formatShare(value, 3) : `${Number(value.toPrecision(3))}/job`
}
