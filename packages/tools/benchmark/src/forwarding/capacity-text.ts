/** Formats the table `capacity`. */

import { count, PLAIN, wrapText, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { rounded, WIDTH } from '../measuring/row.ts'
import { CAPACITY_LABELS } from './mitigations.ts'
import type { CapacityRow, CapacityTable } from './result.ts'

export const MODEL_NOTE =
  'These figures come from a model: simulated jobs, with CPU times that were measured on real servers.'

export const describeJob = ({ reads, cores, lagMs }: CapacityTable): string =>
  `A job logs in through a load balancer, and reads ${count(reads, 'time')}. The lag is ${lagMs} ms, and each node has ${count(cores, 'core')}.`

export const formatRate = ({ jobsPerSecond }: CapacityRow): string => `${rounded(jobsPerSecond)}/s`
export const formatTime = ({ p95Ms }: CapacityRow): string => `${rounded(Math.round(p95Ms))} ms`

export const listStandbys = ({ rows }: CapacityTable): readonly number[] => [
  ...new Set(rows.map((row) => row.standbys)),
]

/** The rows of one mitigation, from the smallest cluster to the largest. */
interface Group {
  readonly label: string
  readonly rows: readonly CapacityRow[]
  readonly largest: CapacityRow
}

export function findGroup(table: CapacityTable, name: string): Group {
  const rows = table.rows.filter(({ mitigation }) => mitigation === name)
  const largest = rows.at(-1)
  if (largest === undefined) throw new Error(`the table capacity has no row for ${name}`)
  return { label: CAPACITY_LABELS[name] ?? name, rows, largest }
}

export const groupRows = (table: CapacityTable): readonly Group[] =>
  Object.keys(CAPACITY_LABELS).map((name) => findGroup(table, name))

export function tabulateCapacity(table: CapacityTable, style: TextStyle): readonly string[] {
  const nameWidth = Math.max(...table.rows.map(({ fullFirst }) => fullFirst.length))
  const columns: readonly Column[] = [
    { title: 'mitigation', align: 'left' },
    { title: 'p95', align: 'right', importance: 1 },
    ...listStandbys(table).map((standbys): Column => ({ title: count(standbys, 'standby'), align: 'right' })),
  ]
  const lines = groupRows(table).map(({ label, rows, largest }) => {
    const rates = rows.map((row) => `${rounded(row.jobsPerSecond)} ${row.fullFirst.padEnd(nameWidth)}`)
    return { cells: [label, formatTime(largest), ...rates].map((text) => ({ text })) }
  })
  return textTable(columns, lines, { style }).map((line) => line.trimEnd())
}

export function formatCapacity(table: CapacityTable, width: number = WIDTH): string {
  const intro =
    `Capacity: the most jobs a second, and which node is full first. ${describeJob(table)} ` +
    `p95 is the time of a job with ${listStandbys(table).at(-1)} standbys, at a low rate. ${MODEL_NOTE}`
  return [...wrapText(intro, width), '', ...tabulateCapacity(table, { ...PLAIN, columns: width }), ''].join('\n')
}
