/** The result of `npm run bench:twin`, as the terminal and the manual show it. */

import { shareInterval } from '@fourtwelve/comparison'
import { formatShare } from '@fourtwelve/text'
import type { Counts } from './twin-jobs.ts'
import type { Counted } from './twin-traffic.ts'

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

const formatCell = (part: number, jobs: number): string => (part === 0 ? '0' : formatShare(part / jobs))

const TITLES = ['failed', 'real', 'stale', 'real', 'jobs', 'off by']
const NAME_WIDTH = 34
const CELL_WIDTH = 7

const formatLine = (name: string, cells: readonly string[]): string =>
  `${name.padEnd(NAME_WIDTH)}${cells.map((cell) => cell.padStart(CELL_WIDTH)).join('')}\n`

function formatRow(row: TwinRow): string {
  const { mitigation, predicted, measured } = row
  const shares = PARTS.flatMap((part) => [predicted, measured].map((counts) => formatCell(counts[part], counts.jobs)))
  return formatLine(mitigation, [...shares, String(measured.jobs), (100 * measureError(row)).toFixed(1)])
}

export function formatTwin({ server, rate, sections }: Twin): string {
  const rows = sections.flatMap((section) => section.rows)
  const missed = rows.filter((row) => measureError(row) > ERROR_MAX).length
  const spread = Math.max(...rows.map(({ measured }) => measureSpread(measured)))
  return [
    `Three nodes of ${server}, ${rate} jobs a second.\n`,
    ...sections.map((section) => `${section.title}\n${formatLine('', TITLES)}${section.rows.map(formatRow).join('')}`),
    `${rows.length - missed} of ${rows.length} predictions are within ${100 * ERROR_MAX} points.\n` +
      `The sampling error of a real share is at most ${(100 * spread).toFixed(1)} points (95%).\n`,
  ].join('\n')
}

/** Only the terminal shows the load average, because it describes one run and not the product. */
export const describeLoad = (load: number): string =>
  `The load average was ${load.toFixed(1)}. A busy machine adds lag, which is not predicted.\n`

export interface ImportedRow {
  readonly title: string
  readonly predicted: Counted
  /** The counts that the real jobs themselves reported. */
  readonly measured: Counted
  /** The number of stale and missing reads that `import` found in the audit log. */
  readonly logged: number
}

export interface ImportedTwin {
  readonly server: string
  readonly load: number
  readonly rows: readonly ImportedRow[]
}

export function formatImportedTwin({ server, rows }: ImportedTwin): string {
  const findError = ({ predicted, measured }: ImportedRow): number =>
    Math.abs(predicted.wrong / predicted.jobs - measured.wrong / measured.jobs)
  const lines = rows.map((row) => {
    const { title, predicted, measured, logged } = row
    const shares = [predicted, measured].map(({ wrong, jobs }) => formatCell(wrong, jobs))
    const counts = [measured.jobs, measured.wrong, logged].map(String)
    return formatLine(title, [...shares, ...counts, (100 * findError(row)).toFixed(1)])
  })
  const idle = rows.filter(({ measured }) => measured.wrong <= ERROR_MAX * measured.jobs).length
  const held = rows.filter((row) => findError(row) <= ERROR_MAX).length
  return [
    `Three nodes of ${server}, predicted from their audit log and a probe.\n`,
    formatLine('', ['wrong', 'real', 'jobs', 'count', 'in log', 'off by']) + lines.join(''),
    `${held} of ${rows.length} predictions are within ${100 * ERROR_MAX} points.\n` +
      (idle === 0
        ? ''
        : `In ${idle} of them too few jobs went wrong to show much. A busy machine lengthens the pauses.\n`),
  ].join('\n')
}
