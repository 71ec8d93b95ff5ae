/** Shows what `bench` has measured for a file or a program, in the same table and chart as for the built-in job. */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { escapeXml, formatJobRate, formatLatency, STATUSES, type FigureTable } from '@fourtwelve/report'
import {
  count,
  formatMark,
  formatShare,
  formatVerdict,
  joinWords,
  PLAIN,
  textWidth,
  truncate,
  wrapText,
  type Screen,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import { type Result } from '@fourtwelve/checker'
import { joinParts } from './chart.ts'
import { drawJobs, FILE_PANELS, PROGRAM_PANELS } from './jobs-chart.ts'
import type { JobsRow } from './result.ts'
import { MEASURED_COLUMNS, tabulateJobs, type Columns } from './retry-or-forward.ts'
import type { ChartPart } from './svg.ts'
import { formatJobTime } from './tables.ts'
import { formatP99, markHeading, warnOfTail } from './validity.ts'

export interface FileRow extends JobsRow {
  /** The name to show to people, if it differs from `name`. */
  readonly title?: string | undefined
  /** `client` is null if the row has the jobs of all clients. */
  readonly client: string | null
  /** Maps each path of `--over` to its value in this row. */
  readonly over?: Readonly<Record<string, string>> | undefined
  readonly standbys: number
  readonly stale: number
  readonly p95Ms: number | null
  readonly isP95Disturbed: boolean
  /** The row has too few jobs for these percentiles, so they are not shown. */
  readonly omittedPercents?: readonly number[]
  readonly lag: string
  /** `lagLabel` describes the lag for people. Unlike `lag`, it gives the lowest and highest value of a trace. */
  readonly lagLabel: string
  /** `lagMs` is null unless all links have the same constant lag. */
  readonly lagMs: number | null
  readonly jobs: number
  /** The jobs have really started at this rate a second. It is null if no client repeats its flow. */
  readonly rate: number | null
  /** The active node has handled this many requests a second, over the same time as in `rate`. */
  readonly activeRate: number | null
  /** A job has caused this many log entries on average. */
  readonly walEntries: number
  /** `check` is the result of the row's run with `--check`. */
  readonly check: Result | undefined
  readonly durationMs: number
  readonly whyInvalid: string | undefined
}

export interface FileJobs {
  readonly name: string
  /** Is true if each job is a run of the user's command. `name` is then that command. */
  readonly isProgram?: true
  /** A node that is behind returns this status, which depends on the dialect. */
  readonly behindStatus: number
  readonly rows: readonly FileRow[]
}

const NAME_LENGTH_MAX = 60

/** Returns words to append to a row's name, such as ` with rate=5/s`, or nothing without `--over`. */
export const describeOver = ({ over }: Pick<FileRow, 'over'>): string =>
  over === undefined
    ? ''
    : ` with ${Object.entries(over)
        .map((setting) => setting.join('='))
        .join(' and ')}`

export const explainInvalidFile = ({ rows }: FileJobs): string | undefined =>
  rows.find(({ whyInvalid }) => whyInvalid !== undefined)?.whyInvalid

/** Formats one value, or the range if the rows differ, as those of a closed loop do. */
const formatSpan = (values: readonly number[], format: (value: number) => string): string =>
  [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(' to ')

interface Group {
  readonly rows: readonly [FileRow, ...FileRow[]]
  /**
   * A title such as `go by rate`, if the group's rows are named after their values of `--over`. Otherwise it is null.
   */
  readonly subject: string | null
}

type GroupKey = 'name' | 'standbys' | 'lag' | 'client'

const pickKeys = (row: FileRow, keys: readonly GroupKey[]): string => JSON.stringify(keys.map((key) => row[key]))

/**
 * Groups the rows that have the same values for `keys`. Rows are named after their values of `--over` only if nothing
 * else distinguishes them.
 */
function groupRows(rows: readonly FileRow[], keys: readonly GroupKey[]): readonly Group[] {
  const listsValues =
    new Set(rows.map((row) => pickKeys(row, ['name', 'standbys', 'lag', 'client']))).size < rows.length
  const groups = new Map<string, Group>()
  for (const row of rows.map((one) => ({ ...one, name: one.title ?? one.name }))) {
    const { name, over } = row
    const subject = listsValues && over !== undefined ? `${name} by ${joinWords(Object.keys(over))}` : null
    const own = subject === null ? row : { ...row, name: Object.values(over ?? {}).join(', ') }
    const key = `${subject} ${pickKeys(row, keys)}`
    const earlier = groups.get(key)
    groups.set(key, { subject, rows: earlier === undefined ? [own] : [...earlier.rows, own] })
  }
  return [...groups.values()]
}

const titleNames = ({ subject }: Group): string => (subject === null ? 'mitigation' : 'value')

const markName = ({ name, check }: FileRow): string =>
  check === undefined ? name : `${formatMark(STATUSES[check.verdict], PLAIN)} ${name}`

function describeSetup(rows: Group['rows']): string {
  const [{ standbys }] = rows
  const [counts, rates] = [rows.map(({ jobs }) => jobs), rows.flatMap(({ rate }) => rate ?? [])]
  const jobs = formatSpan(counts, (value) => count(value, 'job')).replace(/ jobs? to/, ' to')
  return `${count(standbys, 'standby')}, ${jobs} a row${rates.length === 0 ? '' : `, at ${formatSpan(rates, formatJobRate)}`}`
}

/** The cells are short, so that the name of every default row fits into 80 columns. */
const formatTime = (ms: number | null): string =>
  ms === null ? 'never' : ms < 999.5 ? `${formatJobTime(ms)}ms` : formatLatency(ms * MICROS_PER_MS)

function chooseTails({ rows }: FileJobs): Columns<FileRow> {
  const add = (percent: number, format: (row: FileRow) => string): Columns<FileRow> => {
    const isOmitted = ({ omittedPercents = [] }: FileRow): boolean => omittedPercents.includes(percent)
    return rows.every(isOmitted) ? {} : { [`p${percent}`]: (row) => (isOmitted(row) ? '' : format(row)) }
  }
  return {
    ...add(95, ({ p95Ms, isP95Disturbed }) => (isP95Disturbed ? 'invalid' : formatTime(p95Ms))),
    ...add(99, (row) => formatP99(row, formatTime)),
  }
}

const chooseColumns = (jobs: FileJobs, isVerbose: boolean): Columns<FileRow> => ({
  p50: ({ p50Ms }) => formatTime(p50Ms),
  ...chooseTails(jobs),
  fail: MEASURED_COLUMNS.failed,
  stale: ({ stale }) => formatShare(stale),
  [`${jobs.behindStatus}s`]: MEASURED_COLUMNS['412s/job'],
  fwd: MEASURED_COLUMNS.forwarded,
  ...(jobs.isProgram
    ? { active: ({ activeRequests = 0 }) => activeRequests.toFixed(2) }
    : { 'active/s': ({ activeRate }) => (activeRate === null ? '' : formatJobRate(activeRate).replace('/s', '')) }),
  ...(isVerbose && { WAL: ({ walEntries }) => walEntries.toFixed(2) }),
})

function describeGroup({ rows: own, subject }: Group): Pick<FigureTable, 'heading' | 'notes'> {
  const [{ client, lagLabel, title }] = own
  const start = `${client === null ? 'Measured' : `Client ${client}`}${subject === null ? '' : ` ${title === undefined ? 'with ' : ''}${subject},`}`
  const invalid = own.flatMap((row) => (row.whyInvalid === undefined ? [] : row.name))
  return {
    heading: markHeading(`${start} at a lag of ${lagLabel}: ${describeSetup(own)}`, invalid),
    notes:
      invalid.length > 0 && invalid.length < own.length
        ? [`Not valid: the ${invalid.length === 1 ? 'row' : 'rows'} ${invalid.join(', ')}`]
        : [],
  }
}

export function listFileTables(result: FileJobs, isVerbose: boolean): readonly FigureTable[] {
  const columns = chooseColumns(result, isVerbose)
  return groupRows(result.rows, ['standbys', 'lag', 'client']).map((own) => ({
    ...describeGroup(own),
    titles: [titleNames(own), ...Object.keys(columns)],
    rows: own.rows.map((row) => [markName(row), ...Object.values(columns).map((format) => format(row))]),
    names: 1,
  }))
}

export function summarizeFileJobs(result: FileJobs, style: TextStyle, isVerbose: boolean = false): Screen {
  const { name, isProgram, behindStatus, rows } = result
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const tabulate = (own: Group): Section => {
    const { heading, notes } = describeGroup(own)
    const table = tabulateJobs(own.rows, chooseColumns(result, isVerbose), style, markName, titleNames(own))
    return [...wrap(heading), ...table, ...notes.flatMap(wrap)]
  }
  const warnings = warnOfTail(rows)
  const whyInvalid = explainInvalidFile(result)
  return {
    subject: [
      `${isProgram ? truncate(name, NAME_LENGTH_MAX) : name}, on live clusters of fourtwelve; these are not Vault's figures.`,
      ...(!isProgram && rows.some((row) => row.name === 'none' && row.title === undefined)
        ? ['The row none is the file as it is, with any retries that its clients have.']
        : []),
      isProgram
        ? `Per run: ${behindStatus}s, and requests on the active node. fwd: runs with a forward.`
        : `${behindStatus}s: per job. fwd: forwarded jobs. active/s: requests on the active node.`,
      ...(isVerbose ? ['WAL: log entries per job.'] : []),
      ...(rows.some((row) => row.client !== null && row.check !== undefined)
        ? ['A mark is the result of the whole run, with all its clients.']
        : []),
    ].flatMap(wrap),
    results: groupRows(rows, ['standbys', 'lag', 'client']).map(tabulate),
    warnings,
    verdict:
      whyInvalid === undefined
        ? wrap(
            isProgram
              ? 'The runs were only measured. For a verdict, add --check or --baseline.'
              : `${warnings.length === 0 ? 'This machine kept up with the jobs' : 'The medians are valid'}. No threshold was checked.`,
          )
        : formatVerdict('unknown', whyInvalid, style),
  }
}

export function drawFileJobs(result: FileJobs): string {
  const draw = ({ rows, subject }: Group): ChartPart => {
    const [{ client }] = rows
    const whyInvalid = explainInvalidFile({ ...result, rows })
    return drawJobs({
      title: `The jobs of ${escapeXml(truncate(client === null ? result.name : `${client} in ${result.name}`, NAME_LENGTH_MAX))}`,
      setup: `${subject === null ? '' : `${escapeXml(truncate(subject, NAME_LENGTH_MAX))}: `}${describeSetup(rows)}`,
      note: 'A percentile has no bar if it falls on a failed job.',
      whyInvalid: whyInvalid && escapeXml(whyInvalid),
      panels: result.isProgram ? PROGRAM_PANELS : FILE_PANELS,
      rows: rows.map((row) => ({ ...row, lag: escapeXml(row.lagLabel) })),
    })
  }
  return joinParts(groupRows(result.rows, ['standbys', 'client']).map(draw))
}
