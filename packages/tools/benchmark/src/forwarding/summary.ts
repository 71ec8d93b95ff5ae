/** Summarizes the result of the forwarding benchmark for the terminal. */

import {
  count,
  formatLabeled,
  formatShare,
  formatVerdict,
  textWidth,
  wrapText,
  type Screen,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import { textTable, type Cell, type Column } from '@fourtwelve/text/table'
import { tabulateCapacity } from './capacity-text.ts'
import { formatLag } from './figures.ts'
import { listCaptions, nameMitigation } from './row-names.ts'
import { OWN_NAME } from './one-request.ts'
import type { CapacityTable, FirstRead, FirstReadRow, Forwarding, RequestRow, TokenRow } from './result.ts'
import { concludeFromMeasurement, tabulateRetryOrForward } from './retry-or-forward.ts'
import { formatJobTime, formatMs, formatTables, formatWholeMicros } from './tables.ts'
import { stateTradeOff } from './trade-off.ts'
import { explainInvalid, markHeading, warnOfInvalid, warnOfTail } from './validity.ts'

interface SummaryOptions {
  /** `bench` ends its output with the results for this lag, so it must be one of the measured lags. */
  readonly lagMs: number
  readonly isVerbose: boolean
}

/**
 * Returns the screen that shows the benchmark's result, which ends with the table "Retry or forward?". The other tables
 * are shortened, unless `isVerbose` is set or the first read was not measured.
 */
export function summarizeForwarding(
  result: Forwarding,
  { lagMs, isVerbose }: SummaryOptions,
  style: TextStyle,
): Screen {
  const { firstRead, capacity, oneRequest = [], tokenTypes = [] } = result
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const liveRows = [...(firstRead?.rows ?? []), ...oneRequest, ...tokenTypes]
  const whyInvalid = explainInvalid(result)
  const lacksCpu = liveRows.some(({ activeCpuMicros }) => activeCpuMicros === null)
  const others = formatLabeled([...summarizeRequests(oneRequest), ...summarizeTokens(tokenTypes)], style)
  const model = capacity ? [...describeModel(capacity).flatMap(wrap), ...tabulateCapacity(capacity, style)] : []
  const tables =
    firstRead === undefined || isVerbose
      ? [formatTables(result, textWidth(style)).trimEnd().split('\n')]
      : [tabulateLags(firstRead, style), others, model]
  const conclusion = firstRead
    ? concludeFromMeasurement(firstRead, lagMs)
    : capacity && stateTradeOff(capacity).conclusion
  const answer = conclusion === undefined ? others : wrap(conclusion)
  return {
    subject: wrap(
      liveRows.length > 0
        ? "Live clusters of fourtwelve on this machine; these are not Vault's figures."
        : 'No live cluster was measured.',
    ),
    results: [...tables, firstRead ? tabulateRetryOrForward(firstRead, lagMs, style) : []],
    warnings: [
      ...(lacksCpu ? ['CPU times are left out: this system cannot measure those of a thread.'] : []),
      ...warnOfTail(firstRead?.rows.filter((row) => row.lagMs === lagMs) ?? []),
    ],
    verdict: whyInvalid === undefined ? answer : formatVerdict('unknown', whyInvalid, style),
  }
}

const describeModel = ({ reads, cores, lagMs }: CapacityTable): Section => [
  `Capacity for another job (a login and ${count(reads, 'read')}): the most jobs a second`,
  `From a model with Vault's CPU times: ${count(cores, 'core')}, lag ${formatLag(lagMs)}`,
]

/** Returns the table of the medians at each lag, or nothing for one lag, whose medians are in the last table. */
function tabulateLags({ rows }: FirstRead, style: TextStyle): Section {
  const lags = [...new Set(rows.map(({ lagMs }) => lagMs))]
  if (lags.length === 1) return []
  const columns: readonly Column[] = [
    { title: 'mitigation', align: 'left' },
    // A narrow terminal drops the shortest lags first.
    ...lags.map((lagMs, at): Column => ({
      title: `lag ${formatLag(lagMs).replace(' ', '')}`,
      align: 'right',
      importance: at,
    })),
    { title: 'CPU/job', align: 'right' },
  ]
  const lines = [...new Set(rows.map(nameMitigation))].map((name) => {
    const own = rows.filter((row) => nameMitigation(row) === name)
    const cpu = formatWholeMicros(own.at(-1)?.activeCpuMicros ?? null)
    return {
      cells: [{ text: name }, ...own.map((row) => showJob(row, style)), { text: cpu }],
      below: listCaptions(name),
    }
  })
  const hasCpu = rows.some(({ activeCpuMicros }) => activeCpuMicros !== null)
  const title = `Median time of a job (create a token, read with it)${hasCpu ? ", and the active node's CPU" : ''}`
  return [
    ...wrapText(markHeading(title, warnOfInvalid(rows)), textWidth(style)),
    ...textTable(columns, lines, { style }),
  ]
}

/**
 * Returns the table cell for one mitigation and lag: the median job time, or the share of failed jobs if any failed. A
 * median would hide those failures.
 */
const showJob = ({ p50Ms, failed }: FirstReadRow, style: TextStyle): Cell =>
  failed > 0 ? { text: `${formatShare(failed)} fail`, paint: style.red } : { text: `${formatJobTime(p50Ms)} ms` }

type Labeled = readonly (readonly [string, string])[]

function summarizeRequests(rows: readonly RequestRow[]): Labeled {
  const own = rows.filter(({ server }) => server === OWN_NAME)
  const times = own.map(({ way, p50Ms }) => `${way} ${formatMs(p50Ms)}`)
  return own.length === 0 ? [] : [['one read', markHeading(times.join(', '), warnOfInvalid(own))]]
}

function summarizeTokens(rows: readonly TokenRow[]): Labeled {
  const standbys = rows.at(-1)?.standbys
  if (standbys === undefined) return []
  const costs = rows
    .filter((row) => row.standbys === standbys)
    .map(({ type, entries }) => `${Math.round(entries)} for a ${type} token`)
  return [['log entries', costs.join(', ')]]
}
