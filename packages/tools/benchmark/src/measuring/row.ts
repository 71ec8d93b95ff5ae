/** A row of the benchmark: what was measured, next to what, and whether that is fast enough. */

import { findPercentile } from '@fourtwelve/protocol'
import { PLAIN, wrapText } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { median } from './result.ts'

/**
 * A target for a row. A ratio is `value` divided by `rival`, and `within` is how far it may be from 1. `atMost` limits
 * the value itself.
 */
export type Target =
  | { readonly ratioAtLeast: number }
  | { readonly ratioAtMost: number }
  | { readonly within: number }
  | { readonly atMost: number }

/**
 * The target for the growth factor of a cost that must stay flat. Two runs of one server already differ by this much.
 */
export const FLAT: Target = { atMost: 1.2 }

export interface Row {
  readonly name: string
  readonly value: number
  readonly unit: 'requests/s' | 'seeds/s' | 'ms' | 'µs' | 'bytes' | 'MB' | 'MiB' | 'times' | '%'
  /** The same figure for the system that the row is compared with. */
  readonly rival?: number
  /** A quarter of the rounds gave less than the first value, and a quarter more than the second. */
  readonly middleHalf?: readonly [number, number]
  readonly target?: Target
  /** The explanation that is printed if the row misses its target. */
  readonly reason?: string
}

export interface Section {
  /** What the rows have in common, and what they are compared with. */
  readonly title: string
  readonly rows: readonly Row[]
}

/** Divides the rounded figures, so that a reader who divides the printed numbers gets the same ratio. */
const ratioOf = ({ value, rival }: Row): number | null =>
  rival === undefined ? null : roundFigure(value) / roundFigure(rival)

function isMet(row: Row): boolean | null {
  const { value, target } = row
  const ratio = ratioOf(row)
  if (target === undefined) return null
  if ('atMost' in target) return value <= target.atMost
  if (ratio === null) return false
  if ('within' in target) return Math.abs(ratio - 1) <= target.within
  return 'ratioAtMost' in target ? ratio <= target.ratioAtMost : ratio >= target.ratioAtLeast
}

export function figuresOf(
  own: readonly number[] = [],
  rival: readonly number[] = [],
): Pick<Row, 'value' | 'middleHalf' | 'rival'> {
  const sorted = own.toSorted((a, b) => a - b)
  const at = (percent: number): number => findPercentile(sorted, percent) ?? Number.NaN
  return {
    value: median(own),
    ...(own.length > 1 && { middleHalf: [at(25), at(75)] }),
    ...(rival.length > 0 && { rival: median(rival) }),
  }
}

const COLUMNS: readonly Column[] = [
  { title: '', align: 'left' },
  { title: '25-75%', align: 'right', importance: 1 },
  { title: '', align: 'right' },
  { title: 'rival', align: 'right' },
  { title: 'ratio', align: 'right' },
  { title: 'target', align: 'right' },
  { title: '', align: 'left' },
]
/** The default width of the table, which has room for all columns. */
export const WIDTH = 100

/** One table, with the title of each section above its rows, and the reason below a row that misses its target. */
export function tableText(sections: readonly Section[], columns: number = WIDTH): string {
  const cells = sections.flatMap(({ rows }) => rows.map((row) => ({ cells: cellsOf(row).map((text) => ({ text })) })))
  if (cells.length === 0) throw new Error(['nothing was measured.', ...sections.map(({ title }) => title)].join(' '))
  const [titles, ...lines] = textTable(COLUMNS, cells, { style: { ...PLAIN, columns } })
  const body = sections.flatMap(({ title, rows }) => [
    ...wrapText(title, columns),
    ...rows.flatMap((row) => [
      lines.shift(),
      ...(isMet(row) === false && row.reason !== undefined
        ? wrapText(row.reason, columns - 4).map((line) => `    ${line}`)
        : []),
    ]),
    '',
  ])
  return [...(titles === '' ? [] : [titles]), ...body].join('\n')
}

function cellsOf(row: Row): readonly string[] {
  const { name, value, unit, rival, middleHalf = [] } = row
  const met = isMet(row)
  return [
    ` ${name}`,
    middleHalf.map(rounded).join('-'),
    valueText(value, unit),
    rival === undefined ? '' : valueText(rival, unit),
    ratioOf(row)?.toFixed(2) ?? '',
    targetText(row),
    met === null ? '' : met ? 'met' : 'missed',
  ]
}

const valueText = (value: number, unit: Row['unit']): string =>
  unit.endsWith('/s') ? `${rounded(value)}/s` : `${unit === 'times' ? value.toFixed(2) : rounded(value)} ${unit}`

function targetText({ target }: Row): string {
  if (target === undefined) return ''
  if ('within' in target) return `${(1 - target.within).toFixed(1)}-${(1 + target.within).toFixed(1)}`
  if ('atMost' in target) return `<${rounded(target.atMost)}`
  return 'ratioAtMost' in target ? `<${target.ratioAtMost.toFixed(2)}` : `>${target.ratioAtLeast.toFixed(2)}`
}

/** Rounds to three significant digits, or to a whole number from 100 on. */
export const roundFigure = (value: number): number => (value < 100 ? Number(value.toPrecision(3)) : Math.round(value))

export const rounded = (value: number): string =>
  roundFigure(value).toLocaleString('en-US', { maximumFractionDigits: 6 })
