/**
 * Text tables that fit the terminal. Columns without text are omitted, and no line ends in a space.
 * A table that is too wide loses its least important columns. Then its longest cells are cut, and repeated in full
 * below their rows. If that is not enough, it loses columns from the right.
 */

import stringWidth from 'string-width'
import { showControlCharacters } from './control-characters.ts'
import { wrapText, type Paint, type TextStyle } from './text.ts'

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
  readonly cells: readonly Cell[]
  /** Paragraphs below the row. */
  readonly below?: readonly Cell[]
}

export interface TableOptions {
  readonly style: TextStyle
  /**
   * The index of the table column under which a row's paragraphs start, if there is room. By default, they are indented
   * by two spaces.
   */
  readonly indentAt?: number
}

const GAP = '  '
/** The maximum width of a paragraph below a row. */
const BELOW_WIDTH = 80
const BELOW_WIDTH_MIN = 40
/** Cells are not cut below this width, because they would become unreadable. */
const CUT_WIDTH_MIN = 12

const isAscii = (text: string): boolean => /^[ -~]*$/.test(text)
/** The bundle loads `string-width` on first use, which takes a twentieth of a short run. ASCII does not need it. */
const measureText = (text: string): number => (isAscii(text) ? text.length : stringWidth(text))

/** Control characters are replaced before a cell is measured, because their replacements take room. */
const showCell = (text: string): string => showControlCharacters(text.replaceAll(/\r?\n|\t/g, ' '))
const measureCell = (text: string): number => measureText(showCell(text))

/** The width of each column. 0 for columns without text. */
const widthsOf = (columns: readonly Column[], rows: readonly Row[]): readonly number[] =>
  columns.map(({ title }, at) => {
    const longest = rows.reduce((most, { cells }) => Math.max(most, measureCell(cells[at]?.text ?? '')), 0)
    return longest === 0 ? 0 : Math.max(longest, measureCell(title))
  })

const totalWidth = (widths: readonly number[]): number =>
  widths.reduce((total, width) => total + (width === 0 ? 0 : width + GAP.length), 0)

const isWithin = (widths: readonly number[], { columns }: TextStyle): boolean =>
  totalWidth(widths) - GAP.length <= columns

/** Whether the table fits the terminal with all its columns. */
export const fits = (columns: readonly Column[], rows: readonly Row[], style: TextStyle): boolean =>
  isWithin(widthsOf(columns, rows), style)

/** Returns column widths that fit the terminal. A column that is not shown has the width 0. */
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

export function shownColumns<Kind extends Column>(
  columns: readonly Kind[],
  rows: readonly Row[],
  style: TextStyle,
): readonly Kind[] {
  const widths = fittedWidths(columns, rows, style)
  return columns.filter((_, at) => widths[at] !== 0)
}

/** Returns the lines of a table, beginning with the column titles. */
export function textTable(
  columns: readonly Column[],
  rows: readonly Row[],
  { style, indentAt = 0 }: TableOptions,
): string[] {
  const widths = fittedWidths(columns, rows, style)
  const isCut = ({ text }: Cell, at: number): boolean => widths[at] !== 0 && measureCell(text) > (widths[at] ?? 0)
  const line = (cells: readonly Cell[]): string => {
    const last = cells.findLastIndex(({ text }, at) => text !== '' && (widths[at] ?? 0) > 0)
    return cells
      .slice(0, last + 1)
      .flatMap(({ text: whole, paint }, at) => {
        const width = widths[at] ?? 0
        if (width === 0) return []
        const text = cutToWidth(showCell(whole), width)
        const space = ' '.repeat(Math.max(0, width - measureText(text)))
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
        wrapText(showCell(text), belowWidth)
          .flatMap((part) => [...splitAtWidth(part, belowWidth)])
          .map((part) => indent + (paint === undefined ? part : paint(part))),
      ),
    ]),
  ]
}

function cutToWidth(text: string, width: number): string {
  if (measureText(text) <= width) return text
  const [start = ''] = splitAtWidth(text, width - 1)
  return `${start}…`
}

/** Paths and JSON have no spaces to wrap at, so they are split between any two characters. */
function* splitAtWidth(text: string, width: number): Generator<string> {
  let part = ''
  let used = 0
  for (const character of splitCharacters(text)) {
    const needed = measureText(character)
    if (used + needed > width) {
      yield part
      part = ''
      used = 0
    }
    part += character
    used += needed
  }
  if (part !== '') yield part
}

/** The segmenter keeps accents and emoji whole. It is slow, and ASCII does not need it. */
function* splitCharacters(text: string): Generator<string> {
  if (isAscii(text)) yield* text
  else for (const { segment } of new Intl.Segmenter().segment(text)) yield segment
}
