/** Formats the table `capacity`. */

import type { FigureTable } from '@fourtwelve/report'
import { count, formatShare, joinWords, PLAIN, textWidth, wrapText, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { rounded, WIDTH } from '../measuring/row.ts'
import { formatLag } from './figures.ts'
import { CAPACITY_MITIGATIONS } from './capacity.ts'
import { listCaptions } from './row-names.ts'
import type { CapacityRow, CapacityTable } from './result.ts'

export const MODEL_NOTE =
  'These figures come from a model: simulated jobs, with CPU times that were measured on real servers.'

export const describeJob = ({ reads, cores, lagMs }: CapacityTable): string =>
  `A job logs in through a load balancer, and reads ${reads === 1 ? 'once' : count(reads, 'time')}. The lag is ${formatLag(lagMs)}, and each node has ${count(cores, 'core')}.`

export const formatRate = (row: CapacityRow): string =>
  row.jobsPerSecond === null ? `${formatShare(row.failed)} fail` : `${rounded(row.jobsPerSecond)}/s`
export const formatTime = ({ p95Ms }: CapacityRow): string =>
  p95Ms === null ? '-' : `${rounded(Math.round(p95Ms))} ms`

export const listStandbys = ({ rows }: CapacityTable): readonly number[] => [
  ...new Set(rows.map((row) => row.standbys)),
]

/** The rows of one mitigation, from the smallest cluster to the largest. */
interface Group {
  readonly name: string
  readonly rows: readonly CapacityRow[]
  readonly largest: CapacityRow
}

export function findGroup(table: CapacityTable, name: string): Group {
  const rows = table.rows.filter(({ mitigation }) => mitigation === name)
  const largest = rows.at(-1)
  if (largest === undefined) throw new Error(`the table capacity has no row for ${name}`)
  return { name, rows, largest }
}

export const groupRows = (table: CapacityTable): readonly Group[] =>
  CAPACITY_MITIGATIONS.map((name) => findGroup(table, name))

const OTHER_FULL_NODES = { both: 'all nodes', standby: 'a standby' } as const

/** Says which node limits the rate. That is the active node in most rows, so only the other rows are named. */
function describeFullNodes(table: CapacityTable): string {
  const exceptions = Object.entries(OTHER_FULL_NODES).flatMap(([kind, nodes]) => {
    const names = groupRows(table).flatMap(({ name, rows }) => {
      const sizes = rows.filter(({ fullFirst }) => fullFirst === kind).map(({ standbys }) => count(standbys, 'standby'))
      if (sizes.length === 0) return []
      return sizes.length === rows.length ? [name] : [`${name} (${sizes.join(', ')})`]
    })
    return names.length === 0 ? [] : [`${nodes} with ${joinWords(names)}`]
  })
  return `The limit is ${['the active node', ...exceptions].join(', or ')}.`
}

/** Returns the titles, followed by a row for each mitigation. */
const listCells = (table: CapacityTable): readonly (readonly [string, ...string[]])[] => [
  ['mitigation', 'p95', ...listStandbys(table).map((standbys) => count(standbys, 'standby'))],
  ...groupRows(table).map(({ name, rows, largest }) => [name, formatTime(largest), ...rows.map(formatRate)] as const),
]

export function tabulateCapacity(table: CapacityTable, style: TextStyle): readonly string[] {
  const [titles = [], ...rows] = listCells(table)
  const columns = titles.map((title, at): Column => ({
    title,
    align: at === 0 ? 'left' : 'right',
    ...(title === 'p95' && { importance: 1 }),
  }))
  const lines = rows.map((cells) => ({ cells: cells.map((text) => ({ text })), below: listCaptions(cells[0]) }))
  return [...textTable(columns, lines, { style }), ...wrapText(describeFullNodes(table), textWidth(style))]
}

export function describeCapacity(table: CapacityTable): FigureTable {
  const heading =
    `Capacity: the most jobs a second. ${describeJob(table)} ` +
    `p95 is the time of a job with ${count(Math.max(...listStandbys(table)), 'standby')}, at a low rate. ${MODEL_NOTE}`
  const [titles = [], ...rows] = listCells(table)
  return { heading, titles, rows, names: 1, notes: [describeFullNodes(table)] }
}

export const formatCapacity = (table: CapacityTable, width: number = WIDTH): string =>
  [
    ...wrapText(describeCapacity(table).heading, width),
    '',
    ...tabulateCapacity(table, { ...PLAIN, columns: width }),
    '',
  ].join('\n')
