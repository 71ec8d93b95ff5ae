/** A row of the benchmark: what was measured, next to what, and whether that is fast enough. */

import { PLAIN, textTable, wrapText, type Column } from '@fourtwelve/report'
import { showProgress } from './result.ts'

export interface Spread {
  readonly median: number
  /** A quarter of the rounds is below `low`, a quarter above `high`. */
  readonly low: number
  readonly high: number
}

/** `ratio`: to the rival in the same round. `within`: how far that ratio may be from 1. */
export type Target =
  | { readonly ratio: number }
  | { readonly within: number }
  | { readonly atLeast: number }
  | { readonly atMost: number }

/** Of a cost that must not grow: two runs of the same server differ by this much. */
export const FLAT: Target = { atMost: 1.2 }

export interface Row {
  readonly name: string
  readonly value: number
  readonly unit: 'requests/s' | 'events/s' | 'calls/s' | 'ms' | 's' | 'bytes' | 'MiB' | 'times'
  /** Of `value`, to that of the rival. */
  readonly ratio?: Spread
  readonly cpuMicros?: number
  readonly p99Ms?: number
  /** `value` divided by that of OpenBao, with the same request. */
  readonly overOpenBao?: number
  readonly target?: Target
  /** Why it misses its target. */
  readonly reason?: string
}

export interface Section {
  /** What the rows have in common, and their rival. */
  readonly title: string
  readonly rows: readonly Row[]
}

function isMet({ value, ratio, target }: Row): boolean | null {
  if (target === undefined) return null
  if ('atMost' in target) return value <= target.atMost
  if ('atLeast' in target) return value >= target.atLeast
  if ('within' in target) return ratio !== undefined && Math.abs(ratio.median - 1) <= target.within
  return ratio !== undefined && ratio.median >= target.ratio
}

export function spreadOf(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (share: number): number => sorted[Math.round((sorted.length - 1) * share)] ?? Number.NaN
  return { median: at(0.5), low: at(0.25), high: at(0.75) }
}

const COLUMNS: readonly Column[] = [
  { title: '', align: 'left' },
  { title: '', align: 'right' },
  { title: 'ratio', align: 'right' },
  { title: '25-75%', align: 'right', importance: 1 },
  { title: 'CPU us', align: 'right', importance: 2 },
  { title: 'OpenBao', align: 'right', importance: 3 },
  { title: 'target', align: 'right' },
  { title: '', align: 'left' },
]
/** With all columns. */
const WIDTH = 100
/** With the essential ones. */
const WIDTH_MIN = 76

export function printRows(sections: readonly Section[]): void {
  showProgress('')
  process.stdout.write(tableText(sections, Math.max(WIDTH_MIN, Math.min(WIDTH, process.stdout.columns || WIDTH))))
}

/** One table, with the title of each section above its rows, and the reason below a row that misses its target. */
export function tableText(sections: readonly Section[], columns: number = WIDTH): string {
  const cells = sections.flatMap(({ rows }) => rows.map((row) => ({ cells: cellsOf(row).map((text) => ({ text })) })))
  if (cells.length === 0) throw new Error('no row has this text in its name: run it without --only to see the names')
  const [titles, ...lines] = textTable(COLUMNS, cells, { style: { ...PLAIN, columns } })
  const body = sections
    .filter(({ rows }) => rows.length > 0)
    .flatMap(({ title, rows }) => [
      ...wrapText(title, columns),
      ...rows.flatMap((row) => [
        lines.shift(),
        ...(isMet(row) === false ? wrapText(row.reason ?? '', columns - 4).map((line) => `    ${line}`) : []),
      ]),
      '',
    ])
  return [titles, ...body].join('\n')
}

/** Name, value, ratio, its spread, CPU time, factor over OpenBao, target, and whether that is met. */
function cellsOf(row: Row): readonly string[] {
  const { name, value, unit, ratio, cpuMicros, overOpenBao } = row
  const met = isMet(row)
  return [
    ` ${name}`,
    unit.endsWith('/s') ? `${rounded(value)}/s` : `${unit === 'times' ? value.toFixed(2) : rounded(value)} ${unit}`,
    ratio === undefined ? '' : ratio.median.toFixed(2),
    ratio === undefined ? '' : `${ratio.low.toFixed(2)}-${ratio.high.toFixed(2)}`,
    cpuMicros === undefined ? '' : String(Math.round(cpuMicros)),
    overOpenBao === undefined ? '' : `${overOpenBao.toFixed(1)}x`,
    targetText(row),
    met === null ? '' : met ? 'met' : 'missed',
  ]
}

function targetText({ target }: Row): string {
  if (target === undefined) return ''
  if ('within' in target) return `${(1 - target.within).toFixed(1)}-${(1 + target.within).toFixed(1)}`
  if ('ratio' in target) return target.ratio.toFixed(2)
  return 'atLeast' in target ? `>${rounded(target.atLeast)}` : `<${rounded(target.atMost)}`
}

export const rounded = (value: number): string =>
  value < 100 ? String(Number(value.toPrecision(3))) : Math.round(value).toLocaleString('en-US')
