/** Reads measured lags from CSV text, for the distribution `trace`. */

import { MAX_LAG } from '@fourtwelve/runtime-contract'
import { micros, MICROS_PER_MS, MICROS_PER_SECOND, parseTypedDuration, type Micros } from '@fourtwelve/protocol'
import type { Trace } from '@fourtwelve/scenario'
import { CsvError, parse } from 'csv-parse/sync'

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

/** The `text` of a row is its field in the requested column. */
interface Row extends Located {
  /** The start of the first other field that is not empty. */
  readonly label: string
  readonly isLabelFirst: boolean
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
  // CR CR LF counts as one line break, because Python's `csv` writes it on Windows unless the file has `newline=''`.
  const text = saved.replaceAll(/\r\r?\n|\r/g, '\n')
  try {
    const header = findHeader(text, column, mayQuote)
    checkLength(text, header)
    const rows = readRows(text, header)
    if (rows.length === 0) throw new LineError(header.line, 'no values below the header')
    const summary = findSummary(rows)
    if (summary !== undefined) {
      const row = mayQuote ? `the row ${JSON.stringify(summary.label)}` : 'this row'
      throw new LineError(summary.line, `${row} looks like a summary, not a measurement: remove it`)
    }
    const mark = findDecimalMark(rows) ?? (header.delimiter === ';' ? 'unknown' : 'probably-point')
    return { values: rows.map((row) => readTime(row, unit, mark, mayQuote)) }
  } catch (error) {
    if (error instanceof LineError) return { error: error.message }
    throw error
  }
}

function* readFilledLines(whole: string): Generator<Located & { readonly offset: number }> {
  for (let line = 1, offset = 0; offset < whole.length; line++) {
    const found = whole.indexOf('\n', offset)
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
const TOTAL = /^(?:(?:grand |sub|\S*\d )?total[es]?|totaal|sum|summe|gesamt(?:summe|ergebnis)?|somme|suma|som+a)$/i
const AVERAGE = /^(?:average|avg|mean|mittelwert|durchschnitt|moyenne|promedio|gemiddelde)$/i
const STATISTIC = /^(?:count|median|min(?:imum)?|max(?:imum)?|st\w*dev|p50|p9\d|\d\S* percentile)$/i

/**
 * Finds a spreadsheet's summary row by its label. A word such as `max` could be a name, so it counts only if all
 * measurements have a digit in their label, as times do. After the value, such a word could be a note.
 */
function findSummary(rows: readonly Row[]): Row | undefined {
  const kinds = rows.map(({ label, isLabelFirst }) => {
    const word = label.replace(SUBJECT, '')
    return (isLabelFirst ? [TOTAL, AVERAGE, STATISTIC] : [TOTAL, AVERAGE]).find((kind) => kind.test(word))
  })
  const measured = rows.filter((_, at) => kinds[at] === undefined)
  if (measured.length === 0) return undefined
  const areNumbered = measured.every(({ label }) => /\d/.test(label))
  return rows.find((_, at) => kinds[at] !== undefined && (kinds[at] !== STATISTIC || areNumbered))
}

/**
 * Finds the line that names the column, and takes the delimiter from that line. A guess from the whole file would take
 * a decimal comma for the delimiter.
 */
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
    return (
      parse(line, { delimiter: [...delimiters], trim: true, relax_quotes: true })[0]?.map((name) => name.trim()) ?? []
    )
  } catch (error) {
    if (error instanceof CsvError) return []
    throw error
  }
}

const OPEN_QUOTE = 'unbalanced double quotes: close the quote that begins a field'
const AFTER_QUOTE = 'text follows the closing quote of a field: quote the whole field, and double the quotes inside it'

function readRows(text: string, { line: first, offset, delimiter, columns, at }: Header): readonly Row[] {
  const rows: Row[] = []
  /** The line on which the next record begins is tracked, because a quoted field can span several lines. */
  let nextLine = first
  try {
    parse(text.slice(offset), {
      delimiter,
      record_delimiter: '\n',
      trim: true,
      // Quotes are allowed inside an unquoted field, because tools write names such as `lag{node="n1"}` that way.
      relax_quotes: true,
      relax_column_count: true,
      on_record(record: string[], { lines }) {
        const line = nextLine
        nextLine = first + lines
        if (line === first || record.every((field) => field.trim() === '')) return null
        if (record.length < columns || record.slice(columns).some((field) => field !== ''))
          throw new LineError(line, `${record.length} fields, but the header has ${columns}`)
        const place = record.findIndex((field, column) => column !== at && field.trim() !== '')
        const label = record[place]?.trim().slice(0, SHOWN_CHARACTERS) ?? ''
        rows.push({ line, text: record[at]?.trim() ?? '', label, isLabelFirst: place < at })
        return null
      },
    })
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    // A record that spans several lines probably has an unclosed quote, which swallows all rows up to the next quote.
    const isOpen = error.code === 'CSV_QUOTE_NOT_CLOSED' || first + Number(error['lines']) - 1 > nextLine
    // The library's own message would quote the file.
    throw new LineError(nextLine, isOpen ? OPEN_QUOTE : AFTER_QUOTE)
  }
  return rows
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
