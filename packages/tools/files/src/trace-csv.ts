/** Reads measured lags from CSV text, for the distribution `trace`. */

import { MAX_LAG } from '@fourtwelve/runtime-contract'
import { micros, MICROS_PER_MS, MICROS_PER_SECOND, parseTypedDuration, sumBy, type Micros } from '@fourtwelve/protocol'
import type { Trace } from '@fourtwelve/scenario'
import { CsvError, parse, type Options } from 'csv-parse/sync'

/** This limit allows a whole day of more than ten values a second. */
export const MAX_TRACE_VALUES = 1_000_000
const LINE_LENGTH_MAX = 1_000_000
/**
 * The header is searched for in this many non-blank lines, because an export may have a title and comments above it.
 */
const HEADER_LINES_MAX = 20
const SHOWN_CHARACTERS = 40
const SHOWN_COLUMNS = 20
/** The tab comes first: a header with one column matches the first delimiter, which must not split a decimal comma. */
const DELIMITERS: readonly string[] = ['\t', ',', ';', '|']

/** Microseconds in a unit, by the end of a column's name. */
const UNITS: ReadonlyMap<string, number> = new Map([
  ['_us', 1],
  ['_ms', MICROS_PER_MS],
  ['_s', MICROS_PER_SECOND],
])

class LineError extends Error {
  constructor(line: number, why: string) {
    super(`line ${line}: ${why}`)
  }
}

/** A line or a field, with the number of its line from 1. */
interface Located {
  readonly line: number
  readonly text: string
}

interface Header {
  readonly line: number
  readonly offset: number
  readonly delimiter: string
  readonly columns: number
  /** The index of the requested column. */
  readonly at: number
}

/**
 * Reads one column of CSV text with a header. The name of the column ends in its unit: `_us`, `_ms` or `_s`. Without
 * `mayQuote`, an error repeats nothing of the text.
 */
export function parseTrace(saved: string, column: string, mayQuote: boolean = true): Trace {
  const unit = UNITS.get(/_[a-z]+$/.exec(column)?.[0] ?? '')
  if (unit === undefined) return { error: `column "${column}" has no unit: its name must end in _us, _ms or _s` }
  const text = saved.replace(/^\uFEFF/, '').replace(/\n```\s*$/, '')
  try {
    const header = findHeader(text, column, mayQuote)
    checkLength(text, header)
    const readTimes = (fields: readonly Located[]): readonly Micros[] => {
      if (fields.length === 0) throw new LineError(header.line, 'no values below the header')
      const mark = findDecimalMark(fields) ?? (header.delimiter === ';' ? 'unknown' : 'probably-point')
      return fields.map((field) => readTime(field, unit, mark, mayQuote))
    }
    let values: readonly Micros[]
    try {
      values = readTimes(readRegularColumn(text, header))
    } catch {
      // Tracking lines is several times slower, so only a file with a flaw is read in that way.
      values = readTimes(readColumn(text, header))
    }
    const summary = findSummary(text, header, values)
    if (summary === undefined) return { values }
    const row = mayQuote && summary.text !== '' ? `the row ${JSON.stringify(summary.text)}` : 'this row'
    throw new LineError(summary.line, `${row} looks like a summary, not a measurement: remove it`)
  } catch (error) {
    if (error instanceof LineError) return { error: error.message }
    throw error
  }
}

function* readFilledLines(whole: string): Generator<Located & { readonly offset: number }> {
  const separator = whole.includes('\n') ? '\n' : '\r'
  for (let line = 1, offset = 0; offset < whole.length; line++) {
    const found = whole.indexOf(separator, offset)
    const end = found < 0 ? whole.length : found
    if (end - offset > LINE_LENGTH_MAX)
      throw new LineError(line, `more than ${LINE_LENGTH_MAX} characters: remove columns`)
    const text = whole.slice(offset, end)
    if (text.trim() !== '') yield { line, text, offset }
    offset = end + 1
  }
}

/** Counting lines is much faster than parsing them, so a trace that is too long is refused at once. */
function checkLength(text: string, header: Header): void {
  let count = 0
  for (const { line } of readFilledLines(text))
    if (line > header.line && ++count > MAX_TRACE_VALUES)
      throw new LineError(line, `more than ${MAX_TRACE_VALUES} values: shorten the trace`)
}

/** This ending of a label says what was summarized, as in `Total (ms)` or `Sum of lag_ms`. */
const SUBJECT = /(?: of .+| lag\w*)?(?: \(.*\))?[:.]?$/i
const TOTAL = /^(?:(?:grand |sub|\S*\d )?totals?|sum)$/i
const STATISTIC = /^(?:count|average|avg|mean|median|min(?:imum)?|max(?:imum)?|st\w*dev|p50|p9\d|\d\S* percentile)$/i

/** Ranks a label by how well it identifies a measurement: a time is best, then a name, then nothing. */
const rankLabel = ({ text }: Located): number => Number(text !== '') + Number(/^\d/.test(text))

/**
 * Finds a spreadsheet's summary row by its label, which is its first other field. A word such as `max` could be a name
 * or a note, so it counts only before the value, and only if all measurements have a digit in their label, as times do.
 */
function findSummary(whole: string, header: Header, values: readonly Micros[]): Located | undefined {
  const { delimiter, columns, at } = header
  if (columns === 1) return undefined
  const rows: (Located & { readonly kind: 'total' | 'statistic' | null })[] = []
  for (const { line, text: row } of readFilledLines(whole)) {
    const fields = row.replaceAll('"', '').split(delimiter)
    if (line <= header.line || fields.length < columns || fields[at]?.trim() === '') continue
    const place = fields.findIndex((field, column) => column !== at && field.trim() !== '')
    const text = fields[place]?.trim().slice(0, SHOWN_CHARACTERS) ?? ''
    const word = text.replace(SUBJECT, '')
    rows.push({
      line,
      text,
      kind: TOTAL.test(word) ? 'total' : place < at && STATISTIC.test(word) ? 'statistic' : null,
    })
  }
  const measured = rows.filter(({ kind }) => kind === null)
  const last = measured.at(-1)
  if (last === undefined) return undefined
  const areNumbered = measured.every(({ text }) => /\d/.test(text))
  const above = values.slice(0, -1).filter((value) => value > 0)
  const isSum = above.length > 1 && sumBy(above, (value) => value) === values.at(-1)
  return (
    rows.find(({ kind }) => kind === 'total' || (kind === 'statistic' && areNumbered)) ??
    (isSum && rows.every((row) => row === last || rankLabel(row) > rankLabel(last)) ? last : undefined)
  )
}

function findHeader(whole: string, column: string, mayQuote: boolean): Header {
  const tried: Located[] = []
  for (const { line, text, offset } of readFilledLines(whole)) {
    for (const delimiter of DELIMITERS) {
      const names = splitNames(text, [delimiter])
      // A header with commas is never one column, or two fields could be read as one number with a decimal comma.
      if (names.length === 1 && splitNames(text, [',']).length > 1) continue
      const at = names.includes(column)
        ? names.indexOf(column)
        : names.findIndex((name) => name.toLowerCase() === column.toLowerCase())
      if (at >= 0) return { line, offset, delimiter, columns: names.length, at }
    }
    if (tried.push({ line, text }) === HEADER_LINES_MAX) break
  }
  const [first] = tried
  if (first === undefined) throw new LineError(1, 'no header: the first line must name the columns')
  const names = splitNames(first.text, DELIMITERS).slice(0, SHOWN_COLUMNS)
  if (names.length === 0) throw new LineError(first.line, OPEN_QUOTE)
  const choices = mayQuote ? names.map((name) => name.slice(0, SHOWN_CHARACTERS)).join(', ') : 'a name in the header'
  throw new LineError(first.line, `no column "${column}": use ${choices}`)
}

/** Returns no names if the line is not CSV with these delimiters. */
function splitNames(line: string, delimiters: readonly string[]): readonly string[] {
  try {
    return parse(line, { delimiter: [...delimiters], trim: true })[0]?.map((name) => name.trim()) ?? []
  } catch (error) {
    if (error instanceof CsvError) return []
    throw error
  }
}

const OPEN_QUOTE = 'unbalanced double quotes'

const CSV_OPTIONS = {
  record_delimiter: ['\r\n', '\n', '\r'],
  from: 2,
  trim: true,
  skip_empty_lines: true,
  skip_records_with_empty_values: true,
} satisfies Options

/** Reads the column quickly, without line numbers. Throws unless every row has as many fields as the header. */
function readRegularColumn(text: string, { offset, delimiter, columns, at }: Header): readonly Located[] {
  const names = Array.from({ length: columns }, (_, column) => (column === at ? 'text' : false))
  const rows = parse<{ text: string }>(text.slice(offset), { ...CSV_OPTIONS, delimiter, columns: names })
  return rows.map((row) => ({ line: 0, text: row.text.trim() }))
}

function readColumn(text: string, { line: first, offset, delimiter, columns, at }: Header): readonly Located[] {
  const fields: Located[] = []
  try {
    parse(text.slice(offset), {
      delimiter,
      ...CSV_OPTIONS,
      relax_column_count: true,
      on_record(record: string[], { lines }) {
        const line = first + lines - 1
        if (record.length < columns || record.slice(columns).some((field) => field !== ''))
          throw new LineError(line, `${record.length} fields, but the header has ${columns}`)
        fields.push({ line, text: record[at]?.trim() ?? '' })
        return null
      },
    })
  } catch (error) {
    // The library's own message would quote the file.
    throw error instanceof CsvError ? new LineError(first + Number(error['lines']) - 1, OPEN_QUOTE) : error
  }
  return fields
}

type DecimalMark = '.' | ',' | 'probably-point' | 'unknown'

/** The mark in `1,500` or `1.500` may separate thousands or decimals. */
const AMBIGUOUS = /^[1-9]\d{0,2}[.,]\d{3}$/
const GROUPED = /^[1-9]\d{0,2}(?:[,\s'’]\d{3})+(?:\.\d+)?$/
const DECIMAL = /^\+?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/

/** The first value that can be read in only one way decides for the whole column. */
function findDecimalMark(fields: readonly Located[]): '.' | ',' | null {
  for (const { text } of fields) {
    if (!/[.,]/.test(text)) continue
    const [withPoint, withComma] = [readNumber(text, '.'), readNumber(text, ',')]
    if ((withPoint === null) !== (withComma === null)) return withPoint === null ? ',' : '.'
  }
  return null
}

function readNumber(written: string, mark: DecimalMark): number | null {
  const text = mark === ',' ? written.replaceAll(/[.,]/g, (sign) => (sign === ',' ? '.' : ',')) : written
  if (DECIMAL.test(text)) return Number(text)
  return GROUPED.test(text) ? Number(text.replaceAll(/[^\d.]/g, '')) : null
}

function readTime({ line, text }: Located, unit: number, mark: DecimalMark, mayQuote: boolean): Micros {
  const show = (): string => (mayQuote ? JSON.stringify(text.slice(0, SHOWN_CHARACTERS)) : '(not shown)')
  if (AMBIGUOUS.test(text) && (mark === 'unknown' || (mark === 'probably-point' && text.includes(','))))
    throw new LineError(line, `time ${show()} may have thousands or decimals: write it like 1500 or 1.5`)
  const number = readNumber(text, mark)
  // Dashboards export each value with a unit of its own, as in `300 ms` and `1.5 s`.
  const time = number === null ? parseTypedDuration(text) : Math.round(number * unit)
  if (time === null || time < 0) throw new LineError(line, `invalid time ${show()}: use a decimal number, 0 or greater`)
  if (time > MAX_LAG) throw new LineError(line, `${show()} is longer than 365 days`)
  return micros(time)
}
