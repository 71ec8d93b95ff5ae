/** Answers the question "retry or forward?" with the figures that were measured at one lag. */

import { DEFAULT_SERVER_CONFIG, MICROS_PER_MS } from '@fourtwelve/protocol'
import { count, formatShare, joinWords, textWidth, wrapText, type Section, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { rounded } from '../measuring/row.ts'
import { formatLag } from './figures.ts'
import { listCaptions, nameMitigation } from './row-names.ts'
import type { FirstRead, FirstReadRow, JobsRow, LiveFigures } from './result.ts'
import { formatJobTime } from './tables.ts'
import { formatP99, markHeading, warnOfInvalid } from './validity.ts'

const FORWARDED_WAIT_MS_MAX = DEFAULT_SERVER_CONFIG.replication.best_effort_wal_wait_duration / MICROS_PER_MS
export const FORWARDING_WAIT: string = `A standby holds a forwarded response until it has caught up, for at most ${formatLag(FORWARDED_WAIT_MS_MAX)}.`
const FORWARDING_RULE = 'The rule and its source: docs/vault/replication.md#forwarded-reply-wait'

export const formatPercentile = (ms: number | null): string => (ms === null ? 'never' : `${formatJobTime(ms)} ms`)

export type Columns<Row, Title extends string = string> = Readonly<Record<Title, (row: Row) => string>>

/** Maps the title of each column to the function that formats its cells, for the terminal and the README. */
export const MEASURED_COLUMNS: Columns<LiveFigures, 'p50' | 'p99' | 'failed' | '412s/job' | 'forwarded'> = {
  p50: ({ p50Ms }) => formatPercentile(p50Ms),
  p99: (row) => formatP99(row, formatPercentile),
  failed: ({ failed }) => formatShare(failed),
  '412s/job': ({ rejections }) => rejections.toFixed(2),
  forwarded: ({ forwarded }) => formatShare(forwarded),
}

export function findMeasuredRow({ rows }: FirstRead, lagMs: number, name: string): FirstReadRow {
  const found = rows.find((row) => row.lagMs === lagMs && nameMitigation(row) === name)
  if (found === undefined) throw new Error(`the table first-read has no row for ${name} at a lag of ${lagMs} ms`)
  return found
}

const listRowsAt = ({ rows }: FirstRead, lagMs: number): readonly (FirstReadRow & JobsRow)[] =>
  rows.filter((row) => row.lagMs === lagMs).map((row) => ({ ...row, name: nameMitigation(row) }))

export const tabulateJobs = <Row extends JobsRow>(
  rows: readonly Row[],
  columns: Columns<Row>,
  style: TextStyle,
  formatName: (row: Row) => string = ({ name }) => name,
  nameTitle: string = 'mitigation',
): Section =>
  textTable(
    [
      { title: nameTitle, align: 'left' },
      ...Object.keys(columns).map((title): Column => ({
        title,
        align: 'right',
        ...(title === 'p95' && { importance: 1 }),
      })),
    ],
    rows.map((row) => ({
      cells: [formatName(row), ...Object.values(columns).map((format) => format(row))].map((text) => ({
        text,
        ...(row.failed + (row.stale ?? 0) > 0 && { paint: style.red }),
      })),
      below: listCaptions(row.name),
    })),
    { style },
  )

export function tabulateRetryOrForward(firstRead: FirstRead, lagMs: number, style: TextStyle): Section {
  const { rows, jobs, rate, standbys } = firstRead
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  return [
    ...wrap(markHeading('Retry or forward? A job creates a token, and reads with it.', warnOfInvalid(rows))),
    ...wrap(
      `Measured at a lag of ${formatLag(lagMs)}: ${count(standbys, 'standby')}, ${count(jobs, 'job')} a row, ${rounded(rate)} a second`,
    ),
    ...tabulateJobs(listRowsAt(firstRead, lagMs), MEASURED_COLUMNS, style),
    ...[FORWARDING_WAIT, FORWARDING_RULE].flatMap(wrap),
  ]
}

/** The last lines of the summary quote these mitigations, or all rows if the table has only a few. */
const QUOTED: readonly string[] = ['go', 'fast-retry', 'new-token-forwarding']

/** States the result in words. If a mitigation fails jobs, their share replaces the median, which would hide them. */
export function concludeFromMeasurement(firstRead: FirstRead, lagMs: number): string {
  const all = listRowsAt(firstRead, lagMs)
  const quoted = all.filter(({ name }) => QUOTED.includes(name))
  const rows = (all.length <= QUOTED.length || quoted.length === 0 ? all : quoted).map((row) => ({
    ...row,
    wording: row.name === 'go' ? "go (the Go client's retries)" : row.name,
  }))
  const failures = rows
    .filter(({ failed }) => failed > 0)
    .map(({ failed, wording }, at) => `${formatShare(failed)}${at === 0 ? ' of the jobs failed' : ''} with ${wording}`)
  const times = rows
    .filter(({ failed }) => failed === 0)
    .map(({ p50Ms, wording }) => `${formatPercentile(p50Ms)} with ${wording}`)
  const findings = [
    ...(failures.length === 0 ? [] : [joinWords(failures)]),
    ...(times.length === 0 ? [] : [`${failures.length === 0 ? 'the' : 'The'} median job took ${joinWords(times)}`]),
  ]
  const forwarding = all.find(({ name }) => name === 'new-token-forwarding')
  const load =
    forwarding && ` Forwarding sent ${formatShare(forwarding.forwarded)} of these first reads to the active node.`
  return `At a lag of ${formatLag(lagMs)}, ${findings.join('. ')}.${load ?? ''}`
}
