/**
 * Text tables that fit the terminal. Columns without text are omitted, and no line ends in a space.
 * A table that is too wide loses its least important columns. Then its longest cells are cut, and repeated in full
 * below their rows. If that is not enough, it loses columns from the right.
 */

import { truncate, wrapText, type Paint, type TextStyle } from './text.ts'

export interface Column {
  readonly title: string
  readonly align: 'left' | 'right'
  /** A table that is too wide drops the column with the lowest number first. Default: the column is essential. */
  readonly importance?: number
}

export interface Cell {
  readonly text: string
  readonly paint?: Paint
}

export interface Row {
  /** One for each column. */
  readonly cells: readonly Cell[]
  /** Paragraphs below the row. */
  readonly below?: readonly Cell[]
}

export interface TableOptions {
  readonly style: TextStyle
  /** The column at which the paragraphs below a row start. Default: indented by two spaces. */
  readonly indentAt?: number
}

const GAP = '  '
/** Widest paragraph below a row. */
const BELOW_WIDTH = 80
const BELOW_WIDTH_MIN = 40
/** A cell that is cut to less says nothing. */
const CUT_WIDTH_MIN = 12

/** The width of each column. 0 for columns without text. */
const widthsOf = (columns: readonly Column[], rows: readonly Row[]): readonly number[] =>
  columns.map(({ title }, at) => {
    const longest = Math.max(0, ...rows.map(({ cells }) => cells[at]?.text.length ?? 0))
    return longest === 0 ? 0 : Math.max(longest, title.length)
  })

const totalWidth = (widths: readonly number[]): number =>
  widths.reduce((total, width) => total + (width === 0 ? 0 : width + GAP.length), 0)

const isWithin = (widths: readonly number[], { columns }: TextStyle): boolean =>
  totalWidth(widths) - GAP.length <= columns

/** Whether the table fits the terminal with all its columns. */
export const fits = (columns: readonly Column[], rows: readonly Row[], style: TextStyle): boolean =>
  isWithin(widthsOf(columns, rows), style)

/** 0 for columns that are not shown. */
function fittedWidths(columns: readonly Column[], rows: readonly Row[], style: TextStyle): readonly number[] {
  const widths = [...widthsOf(columns, rows)]
  const optional = columns.flatMap(({ importance }, at) => (importance === undefined ? [] : [{ importance, at }]))
  for (const { at } of optional.toSorted((a, b) => a.importance - b.importance))
    if (!isWithin(widths, style)) widths[at] = 0
  while (!isWithin(widths, style)) {
    const widest = Math.max(...widths)
    if (widest > CUT_WIDTH_MIN) widths[widths.lastIndexOf(widest)] = widest - 1
    else widths[widths.findLastIndex((width) => width > 0)] = 0
  }
  return widths
}

/** The columns that `textTable` prints. */
export function shownColumns<Kind extends Column>(
  columns: readonly Kind[],
  rows: readonly Row[],
  style: TextStyle,
): readonly Kind[] {
  const widths = fittedWidths(columns, rows, style)
  return columns.filter((_, at) => widths[at] !== 0)
}

/** The first line has the titles. */
export function textTable(
  columns: readonly Column[],
  rows: readonly Row[],
  { style, indentAt = 0 }: TableOptions,
): string[] {
  const widths = fittedWidths(columns, rows, style)
  const isCut = ({ text }: Cell, at: number): boolean => widths[at] !== 0 && text.length > (widths[at] ?? 0)
  const line = (cells: readonly Cell[]): string => {
    const last = cells.findLastIndex(({ text }, at) => text !== '' && (widths[at] ?? 0) > 0)
    return cells
      .slice(0, last + 1)
      .flatMap(({ text: whole, paint }, at) => {
        const width = widths[at] ?? 0
        if (width === 0) return []
        const text = truncate(whole, width)
        const space = ' '.repeat(width - text.length)
        const painted = text === '' || paint === undefined ? text : paint(text)
        if (columns[at]?.align === 'right') return [space + painted]
        return [at === last ? painted : painted + space]
      })
      .join(GAP)
  }
  const start = totalWidth(widths.slice(0, indentAt))
  const indent = start === 0 || style.columns - start < BELOW_WIDTH_MIN ? GAP : ' '.repeat(start)
  const belowWidth = Math.min(BELOW_WIDTH, style.columns - indent.length)
  const titles = columns.map(({ title }): Cell => ({ text: title, paint: style.dim }))
  return [
    line(titles.map((cell, at) => ((widths[at] ?? 0) === 0 ? { text: '' } : cell))),
    ...rows.flatMap(({ cells, below = [] }) => [
      line(cells),
      ...[...cells.filter(isCut), ...below].flatMap(({ text, paint }) =>
        wrapText(text, belowWidth)
          .flatMap((part) => splitWord(part, belowWidth))
          .map((part) => indent + (paint === undefined ? part : paint(part))),
      ),
    ]),
  ]
}

/** Paths and JSON have no spaces to wrap at. */
const splitWord = (word: string, width: number): readonly string[] =>
  Array.from({ length: Math.ceil(word.length / width) }, (_, at) => word.slice(at * width, (at + 1) * width))
