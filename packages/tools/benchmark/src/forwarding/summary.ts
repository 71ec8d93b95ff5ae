/** Summarizes the result of the forwarding benchmark on one terminal screen. */

import {
  count,
  formatLabeled,
  formatVerdict,
  textWidth,
  wrapText,
  type Screen,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import { textTable, type Cell, type Column } from '@fourtwelve/text/table'
import { rounded } from '../measuring/row.ts'
import { tabulateCapacity } from './capacity-text.ts'
import { formatLag, formatShare } from './figures.ts'
import { labelMitigation } from './mitigations.ts'
import { OWN_NAME } from './one-request.ts'
import type { CapacityTable, FirstRead, FirstReadRow, Forwarding, RequestRow, TokenRow } from './result.ts'
import { formatJobTime, formatMs, formatTables, formatWholeMicros, warnOfOverload, warnOfStall } from './tables.ts'
import { stateTradeOff } from './trade-off.ts'

/**
 * The mitigations that `quoteLongestLag` quotes, each with its wording in that sentence. There is one for each
 * approach: retrying, forwarding, and avoiding the standbys.
 */
const QUOTED: Readonly<Record<string, string>> = {
  "the Go client's retries": "the Go client's retries",
  allow_forwarding_via_token: 'allow_forwarding_via_token',
  'active node only': 'the active node only',
}

/**
 * Returns the screen that shows the benchmark's result. It has the main figures, or the full tables if `isVerbose` is
 * set or the first-read table was not measured.
 */
export function summarizeForwarding(result: Forwarding, isVerbose: boolean, style: TextStyle): Screen {
  const { firstRead, capacity, oneRequest = [], tokenTypes = [] } = result
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const rows = firstRead?.rows ?? []
  const [whyInvalid] = [...warnOfOverload(rows), ...warnOfStall([...oneRequest, ...tokenTypes])]
  const lacksCpu = [...rows, ...oneRequest, ...tokenTypes].some(({ activeCpuMicros }) => activeCpuMicros === null)
  const others = [...summarizeRequests(oneRequest), ...summarizeTokens(tokenTypes)]
  const hasLiveTable = rows.length + others.length > 0
  const subject =
    firstRead === undefined || isVerbose
      ? ["Live clusters of fourtwelve on this machine; these are not Vault's figures."]
      : describeJobs(firstRead, lacksCpu)
  const sentence = capacity === undefined ? firstRead && quoteLongestLag(firstRead) : concludeFromModel(capacity)
  const answer = sentence === undefined ? formatLabeled(others, style) : wrap(sentence)
  const second =
    capacity === undefined
      ? formatLabeled(others, style)
      : [...describeModel(capacity).flatMap(wrap), ...tabulateCapacity(capacity, style)]
  return {
    subject: (hasLiveTable ? subject : ['No live cluster was measured.']).flatMap(wrap),
    results:
      firstRead === undefined || isVerbose
        ? [formatTables(result, textWidth(style)).trimEnd().split('\n')]
        : [tabulateLags(firstRead, style), second],
    warnings: lacksCpu ? ['CPU times are left out: this system cannot measure those of a thread.'] : [],
    verdict: whyInvalid === undefined ? answer : formatVerdict('unknown', whyInvalid, style),
  }
}

const concludeFromModel = (capacity: CapacityTable): string =>
  `${stateTradeOff(capacity).conclusion} These figures come from the model, not from a live cluster. For other jobs, run fourtwelve compare FILE.`

const describeJobs = ({ jobs, rate, standbys }: FirstRead, lacksCpu: boolean): Section => [
  `Live fourtwelve (not Vault): ${count(standbys, 'standby')}, ${count(jobs, 'job')} a cell, ${rounded(rate)} a second`,
  `Median time of a job (create a token, read with it)${lacksCpu ? '' : ", and the active node's CPU"}`,
]

const describeModel = ({ reads, cores, lagMs }: CapacityTable): Section => [
  `Model with Vault's CPU times: ${count(cores, 'core')}, lag ${formatLag(lagMs)}, a login and ${count(reads, 'read')} a job`,
  'Time of a job, and the most jobs a second',
]

function tabulateLags({ rows }: FirstRead, style: TextStyle): Section {
  const lags = [...new Set(rows.map(({ lagMs }) => lagMs))]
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
  const lines = [...new Set(rows.map(({ mitigation }) => mitigation))].map((name) => {
    const own = rows.filter(({ mitigation }) => mitigation === name)
    const cpu = formatWholeMicros(own.at(-1)?.activeCpuMicros ?? null)
    return { cells: [{ text: labelMitigation(name) }, ...own.map((row) => showJob(row, style)), { text: cpu }] }
  })
  return textTable(columns, lines, { style })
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
  return own.length === 0 ? [] : [['one read', times.join(', ')]]
}

function summarizeTokens(rows: readonly TokenRow[]): Labeled {
  const standbys = rows.at(-1)?.standbys
  if (standbys === undefined) return []
  const costs = rows
    .filter((row) => row.standbys === standbys)
    .map(({ type, entries }) => `${Math.round(entries)} for a ${type} token`)
  return [['log entries', costs.join(', ')]]
}

function quoteLongestLag({ rows }: FirstRead): string {
  const longest = Math.max(...rows.map(({ lagMs }) => lagMs))
  const quotes = rows
    .filter(({ lagMs, mitigation }) => lagMs === longest && mitigation in QUOTED)
    .map(({ mitigation, p50Ms, failed }, at, quoted) => {
      const subject = quoted[at - 1]?.failed === 0 ? '' : 'a job takes '
      const figure = failed > 0 ? `${formatShare(failed)} of jobs fail` : `${subject}${formatJobTime(p50Ms)} ms`
      return `${figure} with ${QUOTED[mitigation]}`
    })
  return `At a lag of ${formatLag(longest)}, ${quotes.join(', ')}.`
}
