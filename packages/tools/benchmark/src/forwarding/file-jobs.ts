/** Shows what `bench FILE` has measured, in the table and the chart of the fixed job. */

import { escapeXml, formatJobRate } from '@fourtwelve/report'
import {
  count,
  formatVerdict,
  textWidth,
  truncate,
  wrapText,
  type Screen,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import { joinParts } from './chart.ts'
import { formatShare } from './figures.ts'
import { drawJobs, FILE_PANELS } from './jobs-chart.ts'
import type { JobsRow } from './result.ts'
import { MEASURED_COLUMNS, tabulateJobs, type Columns } from './retry-or-forward.ts'
import { markHeading, warnOfTail } from './validity.ts'

export interface FileRow extends JobsRow {
  readonly stale: number
  readonly lag: string
  /** `lagMs` is null unless all links have the same constant lag. */
  readonly lagMs: number | null
  readonly jobs: number
  /** The jobs have really started at this rate a second. It is null if no client repeats its flow. */
  readonly rate: number | null
  readonly durationMs: number
  readonly whyInvalid: string | undefined
}

export interface FileJobs {
  readonly name: string
  readonly standbys: number
  /** A node that is behind returns this status, which depends on the dialect. */
  readonly behindStatus: number
  readonly rows: readonly FileRow[]
}

const NAME_LENGTH_MAX = 60

export const explainInvalidFile = ({ rows }: FileJobs): string | undefined =>
  rows.find(({ whyInvalid }) => whyInvalid !== undefined)?.whyInvalid

/** Formats one value, or the range if the rows differ, as those of a closed loop do. */
const formatSpan = (values: readonly number[], format: (value: number) => string): string =>
  [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(' to ')

function describeSetup(standbys: number, rows: readonly FileRow[]): string {
  const [counts, rates] = [rows.map(({ jobs }) => jobs), rows.flatMap(({ rate }) => rate ?? [])]
  const jobs = formatSpan(counts, (value) => count(value, 'job')).replace(/ jobs? to/, ' to')
  return `${count(standbys, 'standby')}, ${jobs} a row${rates.length === 0 ? '' : `, at ${formatSpan(rates, formatJobRate)}`}`
}

export function summarizeFileJobs(result: FileJobs, style: TextStyle): Screen {
  const { name, standbys, behindStatus, rows } = result
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const columns: Columns<FileRow> = Object.fromEntries(
    Object.entries(MEASURED_COLUMNS).flatMap(([title, format]) => [
      [title.replace('412', String(behindStatus)), format] as const,
      ...(title === 'failed' ? [['stale', ({ stale }: FileRow) => formatShare(stale)] as const] : []),
    ]),
  )
  const tabulate = (lag: string): Section => {
    const own = rows.filter((row) => row.lag === lag)
    const invalid = own.flatMap((row) => (row.whyInvalid === undefined ? [] : row.name))
    return [
      ...wrap(markHeading(`Measured at a lag of ${lag}: ${describeSetup(standbys, own)}`, invalid)),
      ...tabulateJobs(own, columns, style),
      ...(invalid.length > 0 && invalid.length < own.length ? wrap(`Not valid: ${invalid.join(', ')}`) : []),
    ]
  }
  const whyInvalid = explainInvalidFile(result)
  return {
    subject: [
      `${name}, on live clusters of fourtwelve; these are not Vault's figures.`,
      ...(rows.some((row) => row.name === 'none')
        ? ['The row none is the file as it is, with any retries that its clients have.']
        : []),
    ].flatMap(wrap),
    results: [...new Set(rows.map(({ lag }) => lag))].map(tabulate),
    warnings: warnOfTail(rows),
    verdict:
      whyInvalid === undefined
        ? wrap('This machine kept up with the jobs. bench checks no thresholds.')
        : formatVerdict('unknown', whyInvalid, style),
  }
}

export function drawFileJobs(result: FileJobs): string {
  const { name, standbys, rows } = result
  const whyInvalid = explainInvalidFile(result)
  const part = drawJobs({
    title: `The jobs of ${escapeXml(truncate(name, NAME_LENGTH_MAX))}`,
    setup: describeSetup(standbys, rows),
    note: 'A percentile has no bar if it falls on a failed job.',
    whyInvalid: whyInvalid && escapeXml(whyInvalid),
    panels: FILE_PANELS,
    rows: rows.map((row) => ({ ...row, lag: escapeXml(row.lag) })),
  })
  return joinParts([part])
}
