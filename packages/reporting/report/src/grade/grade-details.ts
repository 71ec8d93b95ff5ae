/**
 * Formats the detailed terminal output of `grade`: the grid of results by request and trial, and the full explanation
 * of a failed trial.
 */

import { sum } from '@fourtwelve/protocol'
import { showControlCharacters, textWidth, truncate, wrapText, type Paint, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { buildGradeGrid, GRID_MARKS } from './grade-grid.ts'
import type { GradedTrial, GradeReport, TrialName, TrialResult } from './grade-report.ts'
import {
  describeDifference,
  describeOmitted,
  listRequestCells,
  REQUEST_TITLES,
  selectRequests,
} from './grade-sentences.ts'

const INDENT = '  '
/**
 * How many of the last lines of the client's output are shown without `--verbose`, if there is no error line to show
 * instead. A failed baseline (the run without faults) shows more, because the output is the only clue to its cause.
 */
const OUTPUT_LINES = 3
const BASELINE_OUTPUT_LINES = 10

const choosePaints = (style: TextStyle): Readonly<Record<TrialResult, Paint>> => ({
  pass: style.green,
  fail: style.red,
  'not-exercised': style.yellow,
})

/**
 * Draws the grid with a row for each request and a column for each trial. To make all columns fit, trial names are
 * split over two lines, and a long request gets a line of its own.
 */
export function drawGrid(report: GradeReport, style: TextStyle): readonly string[] {
  const grid = buildGradeGrid(report)
  if (grid === null) return []
  const paints = choosePaints(style)
  const titles = grid.trials.map((name) => name.replace('overload', 'over-load').split(/(?<=-)/))
  const widths = titles.map((parts) => Math.max(GRID_MARKS.fail.length, ...parts.map(({ length }) => length)) + 1)
  const room = style.columns + 1 - sum(widths)
  const indent = Math.max(0, Math.min(room, Math.max(...grid.rows.map(({ request }) => request.length)) + 2))
  const drawTitles = (line: number): string =>
    style.dim(
      (
        ' '.repeat(indent) + titles.map((parts, at) => (parts.at(line) ?? '').padEnd(widths[at] ?? 0)).join('')
      ).trimEnd(),
    )
  const rows = grid.rows.flatMap(({ request, results }) => {
    const name = truncate(showControlCharacters(request), style.columns)
    const cells = results.map((result, at) => {
      const mark = result === null ? '' : GRID_MARKS[result]
      return (result === null ? '' : paints[result](mark)) + ' '.repeat((widths[at] ?? 0) - mark.length)
    })
    const marks = cells.join('').trimEnd()
    return name.length < indent ? [name.padEnd(indent) + marks] : [name, ' '.repeat(indent) + marks]
  })
  return [drawTitles(-2), drawTitles(-1), ...rows, style.dim(grid.legend)].filter((line) => line.trim() !== '')
}

const COLUMNS = REQUEST_TITLES.map((title, at): Column => ({ title, align: at < 2 ? 'right' : 'left' }))

export function explainFailure(
  trial: GradedTrial,
  sameFix: TrialName | null,
  style: TextStyle,
  isVerbose: boolean,
): readonly string[] {
  const { fix, repeat } = trial
  const width = textWidth(style, INDENT.length)
  const requests = selectRequests(trial)
  const omitted = describeOmitted(trial, requests.length)
  // Truncate an error message that does not fit its column. The table would otherwise print it in full below each row,
  // and many rows have the same error.
  const cells = requests.map(listRequestCells)
  const used = COLUMNS.slice(0, -1).reduce(
    (sum, { title }, at) => sum + Math.max(title.length, ...cells.map((row) => row[at]?.length ?? 0)) + 2,
    0,
  )
  const room = Math.max(12, style.columns - INDENT.length - used)
  const rows = cells.map((row) => ({
    cells: row.map((text, at) => ({ text: at === 4 ? truncate(text, room) : text })),
  }))
  const lines = sameFix === null ? fix?.lines : null
  return [
    ...[
      ...(rows.length === 0
        ? []
        : textTable(COLUMNS, rows, { style: { ...style, columns: style.columns - INDENT.length } })),
      ...(omitted === null ? [] : [style.dim(omitted)]),
      ...quoteOutput(trial, isVerbose, width, style),
      ...trial.differences.flatMap((difference) => wrapText(describeDifference(difference), width)),
      ...(fix === null
        ? []
        : wrapText(`Fix: ${fix.advice}${sameFix === null ? '' : ` See the code of ${sameFix}.`}`, width)),
      ...(lines == null ? [] : wrapText(`In ${lines.where} (tested ${lines.tested}):`, width)),
    ].map((line) => INDENT + line),
    // The snippet is not indented, because indented Python code could not be pasted.
    ...(lines == null ? [] : ['', ...lines.text.split('\n'), '']),
    `${INDENT}Repeat: ${repeat}`,
  ]
}

/** Quotes the client's error, the end of its output, or both if that end does not include the error. */
function quoteOutput(trial: GradedTrial, isVerbose: boolean, width: number, style: TextStyle): readonly string[] {
  const { name, output, error_line: error } = trial
  const usual = name === 'baseline' ? BASELINE_OUTPUT_LINES : error === null ? OUTPUT_LINES : 0
  const all = output.split('\n').filter((line) => line.trim() !== '')
  const end = isVerbose ? all : all.slice(Math.max(0, all.length - usual))
  const quote = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [title, ...lines.flatMap((line) => quoteLine(line, width, style))]
  return [
    ...quote('Its error:', error === null || end.includes(error) ? [] : [error]),
    ...quote('Its output ended with:', end),
  ]
}

/** Quotes a line of the client's output, and wraps it if it is wider than `width`. */
export function quoteLine(line: string, width: number, style: TextStyle): readonly string[] {
  const text = showControlCharacters(line.replaceAll('\t', ' '))
  const room = Math.max(1, width - '| '.length)
  const piece = new RegExp(`.{1,${room}}`, 'gu')
  const parts = text.length <= room ? [text] : wrapText(text, room).flatMap((part) => part.match(piece) ?? [])
  return parts.map((part) => style.dim(`| ${part}`))
}
