/** Formats the tables of the forwarding benchmark as text, for the terminal and for the manual. */

import type { FigureTable } from '@fourtwelve/report'
import { count, formatShare, PLAIN, wrapText } from '@fourtwelve/text'
import { textTable, type Cell } from '@fourtwelve/text/table'
import { CONNECTIONS } from '../measuring/load.ts'
import { rounded, roundFigure, tableText, WIDTH, type Row } from '../measuring/row.ts'
import { describeCapacity, formatCapacity } from './capacity-text.ts'
import { formatLag } from './figures.ts'
import { listCaptions, nameMitigation } from './row-names.ts'
import { OWN_NAME } from './one-request.ts'
import {
  DISTANT_CLIENT_MS,
  type FirstRead,
  type FirstReadRow,
  type Forwarding,
  type RequestRow,
  type TokenRow,
} from './result.ts'
import { formatP99, markHeading, warnOfInvalid, warnOfTail } from './validity.ts'

/**
 * Formats a job's time in milliseconds, with one decimal below 10 ms and none above, or as `never` for null. More
 * digits would be noise, because the timers that start jobs are accurate only to a millisecond.
 */
export const formatJobTime = (ms: number | null): string =>
  ms === null ? 'never' : ms < 9.95 ? ms.toFixed(1) : rounded(Math.round(ms))

export const formatMs = (ms: number | null): string => (ms === null ? 'never' : `${ms.toFixed(2)} ms`)

/** Formats a CPU time, or returns an empty cell if it is unknown. A table omits a column that has only empty cells. */
const formatCpu = (micros: number | null, format: (known: number) => string): string =>
  micros === null ? '' : format(micros)
const formatMicros = (micros: number): string => `${rounded(micros)} µs`
export const formatWholeMicros = (micros: number | null): string =>
  formatCpu(micros, (known) => formatMicros(Math.round(known)))

interface Table<Item> {
  readonly items: readonly Item[]
  readonly intro: string
  /** Maps the title of each column to the function that formats its cells. The first column has the name of the row. */
  readonly columns: Readonly<Record<string, (item: Item) => string>>
  readonly groupOf: (item: Item) => string
  /** The first two columns of a shared table have these titles, such as `lag` and `mitigation`. */
  readonly nameTitles: readonly [string, string]
  readonly below?: (item: Item) => readonly Cell[]
  /** The reasons why the figures are not valid. If there is one, the heading begins with NOT VALID. */
  readonly whyInvalid: readonly string[]
  readonly notes?: readonly string[]
}

const toFigureTable = <Item>({
  items,
  intro,
  columns,
  groupOf,
  nameTitles,
  whyInvalid,
  notes = [],
}: Table<Item>): FigureTable => ({
  heading: markHeading(intro, whyInvalid),
  titles: [...nameTitles, ...Object.keys(columns).slice(1)],
  rows: items.map((item) => [groupOf(item), ...Object.values(columns).map((cell) => cell(item))]),
  names: nameTitles.length,
  notes: [...whyInvalid, ...notes],
})

function formatTable<Item>(table: Table<Item>, width: number): string {
  const { items, intro, columns, groupOf, below = () => [], whyInvalid, notes = [] } = table
  const heading = markHeading(intro, whyInvalid)
  const [titles, ...lines] = textTable(
    Object.keys(columns).map((title, at) => ({ title, align: at === 0 ? 'left' : 'right' })),
    items.map((item) => ({
      cells: Object.values(columns).map((cell, at) => ({ text: `${at === 0 ? ' ' : ''}${cell(item)}` })),
    })),
    // Use an unlimited width, because the grouping below needs exactly one line for each item.
    { style: { ...PLAIN, columns: Infinity } },
  )
  const groups = [...new Set(items.map(groupOf))].flatMap((group) => [
    group,
    ...items.flatMap((item, at) =>
      groupOf(item) === group ? [lines[at], ...below(item).map(({ text }) => `   ${text}`)] : [],
    ),
  ])
  const paragraph = (text: string): string => wrapText(text, width).join('\n')
  return `${[paragraph(heading), [titles, ...groups].join('\n'), ...[...whyInvalid, ...notes].map(paragraph)].join('\n\n')}\n`
}

function describeFirstRead({ standbys, rate, jobs, rows }: FirstRead): Table<FirstReadRow> {
  return {
    items: rows,
    intro:
      'The first read with a new token, on a live cluster of fourtwelve. A job creates a token and reads with it. ' +
      `Each row has ${count(jobs, 'job')}, at ${rounded(rate)} a second, with ${count(standbys, 'standby')}. ` +
      'Times are in ms, and "never" means that too many jobs failed. "sim" is the p50 of the same jobs in a ' +
      `simulation in which the client has a delay of ${DISTANT_CLIENT_MS} ms. ` +
      "The 412s and the active node's CPU time are averages for one job.",
    columns: {
      '': nameMitigation,
      p50: ({ p50Ms }) => formatJobTime(p50Ms),
      sim: ({ distant }) => formatJobTime(distant.p50Ms),
      p99: (row) => formatP99(row, formatJobTime),
      failed: ({ failed }) => formatShare(failed),
      '412s': ({ rejections }) => rejections.toFixed(2),
      forwarded: ({ forwarded }) => formatShare(forwarded),
      'CPU µs': ({ activeCpuMicros }) => formatCpu(activeCpuMicros, (known) => rounded(Math.round(known))),
    },
    nameTitles: ['lag', 'mitigation'],
    groupOf: ({ lagMs }) => `Lag ${formatLag(lagMs)}`,
    below: (row) => listCaptions(nameMitigation(row)),
    whyInvalid: warnOfInvalid(rows),
    notes: warnOfTail(rows),
  }
}

const describeOneRequest = (rows: readonly RequestRow[]): Table<RequestRow> => ({
  items: rows,
  intro:
    'One request: lookup-self on a cluster of three nodes. The times were measured with one connection. ' +
    `The rate and the active node's CPU time for each request were measured with ${CONNECTIONS} connections.`,
  columns: {
    '': ({ way }) => way,
    p50: ({ p50Ms }) => formatMs(p50Ms),
    p99: ({ p99Ms }) => formatMs(p99Ms),
    rate: ({ perSecond }) => `${rounded(perSecond)}/s`,
    'active CPU': ({ activeCpuMicros }) => formatWholeMicros(activeCpuMicros),
  },
  nameTitles: ['server', 'request'],
  groupOf: ({ server }) => server,
  whyInvalid: warnOfInvalid(rows),
})

export function formatOneRequest(rows: readonly RequestRow[], width: number = WIDTH): string {
  const text = formatTable(describeOneRequest(rows), width)
  const findForwarded = (name: string): RequestRow | undefined =>
    rows.find(({ server, way }) => server.startsWith(name) && way === 'forwarded')
  const [own, vault] = [findForwarded(OWN_NAME), findForwarded('Vault')]
  if (own === undefined || vault === undefined) return text
  const [value, rival] = [Number(own.p50Ms?.toFixed(2)), Number(vault.p50Ms?.toFixed(2))]
  const ratios: readonly Row[] = [
    { name: 'p50', unit: 'ms', value, rival, target: { ratioAtMost: 0.4 } },
    { name: 'rate', unit: 'requests/s', value: own.perSecond, rival: vault.perSecond, target: { ratioAtLeast: 3.5 } },
  ]
  const title = `A forwarded request. Rival: ${vault.server}.`
  return `${text}\n${tableText([{ title, rows: ratios }], width)}`
}

function describeTokenTypes(rows: readonly TokenRow[]): Table<TokenRow> {
  const footnotes = rows.every(({ busiestCpuMicros }) => busiestCpuMicros === null)
    ? []
    : [
        '* At this rate, the busiest node would use a whole core. It is calculated from the CPU time. ' +
          'The measured rate is limited by this machine, whose cores all nodes and the load generator share.',
      ]
  return {
    items: rows,
    intro:
      'Service against batch tokens: every node gets an equal share of the requests. ' +
      'Log entries, bytes on disk, and the CPU time of the active and the busiest node are for each token.',
    columns: {
      '': ({ standbys }) => count(standbys, 'standby'),
      entries: ({ entries }) => rounded(Number(entries.toFixed(2))),
      bytes: ({ bytes }) => rounded(Math.round(bytes)),
      'active CPU': ({ activeCpuMicros }) => formatCpu(activeCpuMicros, formatMicros),
      busiest: ({ busiestCpuMicros }) => formatCpu(busiestCpuMicros, formatMicros),
      'full at*': ({ busiestCpuMicros }) =>
        formatCpu(busiestCpuMicros, (known) => `${rounded(1e6 / roundFigure(known))}/s`),
      measured: ({ perSecond }) => `${rounded(perSecond)}/s`,
    },
    nameTitles: ['type', 'cluster'],
    groupOf: ({ type }) => (type === 'service' ? 'Service tokens' : 'Batch tokens'),
    whyInvalid: warnOfInvalid(rows),
    notes: footnotes,
  }
}

export const formatTokenTypes = (rows: readonly TokenRow[], width: number = WIDTH): string =>
  formatTable(describeTokenTypes(rows), width)

export const listFixedTables = ({
  firstRead,
  oneRequest,
  tokenTypes,
  capacity,
}: Forwarding): readonly FigureTable[] => [
  ...(firstRead ? [toFigureTable(describeFirstRead(firstRead))] : []),
  ...(oneRequest ? [toFigureTable(describeOneRequest(oneRequest))] : []),
  ...(tokenTypes ? [toFigureTable(describeTokenTypes(tokenTypes))] : []),
  ...(capacity ? [describeCapacity(capacity)] : []),
]

export const formatTables = (
  { firstRead, oneRequest, tokenTypes, capacity }: Forwarding,
  width: number = WIDTH,
): string =>
  [
    ...(firstRead ? [formatTable(describeFirstRead(firstRead), width)] : []),
    ...(oneRequest ? [formatOneRequest(oneRequest, width)] : []),
    ...(tokenTypes ? [formatTokenTypes(tokenTypes, width)] : []),
    ...(capacity ? [formatCapacity(capacity, width)] : []),
  ].join('\n')
