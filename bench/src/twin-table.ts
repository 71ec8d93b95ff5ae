/** The result of `npm run bench:twin`, as the terminal and the manual show it. */

import { shareInterval } from '@fourtwelve/comparison'
import type { Counts } from './twin-jobs.ts'

export interface TwinRow {
  readonly mitigation: string
  readonly predicted: Counts
  readonly measured: Counts
}

export interface Twin {
  /** The version of the real server. */
  readonly server: string
  readonly rate: number
  /** The load average of the machine at the end of the real jobs. */
  readonly load: number
  readonly sections: readonly { readonly title: string; readonly rows: readonly TwinRow[] }[]
}

const PARTS = ['failed', 'oldValue'] as const

/** A prediction may be off by this share of the jobs. */
const ERROR_MAX = 0.1

/** Returns half the width of the wider 95% interval. */
export const measureSpread = (counts: Counts): number =>
  Math.max(...PARTS.map((part) => shareInterval(counts[part], counts.jobs)).map(({ low, high }) => (high - low) / 2))

const measureError = ({ predicted, measured }: TwinRow): number =>
  Math.max(...PARTS.map((part) => Math.abs(predicted[part] / predicted.jobs - measured[part] / measured.jobs)))

const formatShare = (part: number, jobs: number): string =>
  part === 0 ? '0' : `${((100 * part) / jobs).toFixed(part * 100 < jobs ? 1 : 0)}%`

const TITLES = ['failed', 'real', 'old', 'real', 'jobs', 'off by']
const NAME_WIDTH = 34
const CELL_WIDTH = 7

const formatLine = (name: string, cells: readonly string[]): string =>
  `${name.padEnd(NAME_WIDTH)}${cells.map((cell) => cell.padStart(CELL_WIDTH)).join('')}\n`

function formatRow(row: TwinRow): string {
  const { mitigation, predicted, measured } = row
  const shares = PARTS.flatMap((part) => [predicted, measured].map((counts) => formatShare(counts[part], counts.jobs)))
  return formatLine(mitigation, [...shares, String(measured.jobs), (100 * measureError(row)).toFixed(1)])
}

export function formatTwin({ server, rate, load, sections }: Twin): string {
  const rows = sections.flatMap((section) => section.rows)
  const missed = rows.filter((row) => measureError(row) > ERROR_MAX).length
  const spread = Math.max(...rows.map(({ measured }) => measureSpread(measured)))
  return [
    `Three nodes of ${server}, ${rate} jobs a second.\n`,
    ...sections.map((section) => `${section.title}\n${formatLine('', TITLES)}${section.rows.map(formatRow).join('')}`),
    `${rows.length - missed} of ${rows.length} predictions are within ${100 * ERROR_MAX} points.\n` +
      `The sampling error of a real share is at most ${(100 * spread).toFixed(1)} points (95%).\n` +
      `The load average was ${load.toFixed(1)}. A busy machine adds lag, which is not predicted.\n`,
  ].join('\n')
}
