/**
 * Formats the short summary that `run` prints of a scenario's setup and its clients' results. `--verbose` prints the
 * full tables instead.
 */

import { dialectOf, formatDuration, groupBy, HARM_WORDS, linkEnds, sumBy } from '@fourtwelve/protocol'
import { describeLag, type LagPlan } from '@fourtwelve/runtime-contract'
import {
  countByOutcome,
  findVersion,
  listWrongJobs,
  nameServers,
  type ClientLoad,
  type CountName,
  type MetricName,
  type Scenario,
} from '@fourtwelve/scenario'
import { count, formatLabeled, type Section, type TextStyle, formatNumber, formatShare } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { namePreset, summarizeRetries } from './client-waits.ts'
import { formatLatency } from './clients-table.ts'
import { describeFaultEffects } from './fault-summary.ts'
import { fitItems } from './fit-screen.ts'
import { describeFigures } from './figures-text.ts'
import { selectFigures, type RunReport } from '@fourtwelve/verdict'

const createCountReader =
  ({ run }: RunReport) =>
  (name: CountName, client: string): number =>
    run.measurements.value({ name, client }, { kind: 'count' })

/** Returns a text such as `20ms (400ms on n0->n1)`. */
export function describeLagPlan(lag: LagPlan): string {
  const links = lag.links
    .filter((row) => JSON.stringify(row.lag) !== JSON.stringify(lag.default))
    .map((row) => `${describeLag(row.lag)} on ${row.link}`)
  const others = links.length > 1 ? ` (other on ${links.length} links)` : links.map((text) => ` (${text})`).join('')
  return `${describeLag(lag.default)}${others}`
}

const NAMED_STANDBYS_MAX = 3

/** Returns a text such as `2s on n1, 50ms on n2` if each of a few standbys has its own lag. */
export function describeLags({ lag, topology }: Pick<Scenario, 'lag' | 'topology'>): string {
  const { length } = lag.links
  const isByStandby = topology.length === 1 && length === topology[0].standbys && length > 1
  if (!isByStandby || length > NAMED_STANDBYS_MAX) return describeLagPlan(lag)
  return lag.links.map((row) => `${describeLag(row.lag)} on ${linkEnds(row.link)[1]}`).join(', ')
}

/** Returns a text such as `lag 5s, 2 standbys, 10s simulated, seed 1`. */
export function describeRun({ scenario, seed, runtime }: RunReport, mitigation: string | undefined): string {
  const { topology, server, duration, clients } = scenario
  const standbys = sumBy(topology, (cluster) => cluster.standbys)
  return [
    ...(mitigation === undefined ? [] : [`with ${mitigation}`]),
    ...(dialectOf(server).name === 'vault' && findVersion(scenario) === null ? [] : [nameServers(scenario)]),
    `lag ${describeLags(scenario)}`,
    `${count(standbys, 'standby')}${topology.length > 1 ? ` in ${topology.length} clusters` : ''}`,
    `${duration === null || clients.length === 0 ? '' : `${formatDuration(duration)} `}${runtime === 'live' ? 'live' : 'simulated'}`,
    scenario.unlucky === undefined ? `seed ${seed}` : `unlucky run ${scenario.unlucky.number}`,
  ].join(', ')
}

/** The rows with these labels only describe the file's setup. */
const SETUP_LABELS = new Set(['client', 'retries', 'times'])

/**
 * Summarizes the results of the clients' jobs, the effects of the faults and the load. Only the results of a longer run
 * may take more than `room` lines.
 */
export function summarizeClients(first: RunReport, room: number, style: TextStyle): Section {
  const report = selectFigures(first)
  const source = describeFigures(report)
  const { clients } = report.scenario
  const faults = clients.length === 0 ? [] : describeFaultEffects(report)
  const sourceRows = source === null ? [] : [['figures', source] as const]
  const lastRows = [...(faults.length === 0 ? [] : [['faults', faults.join('; ')] as const]), ...listLoadRows(report)]
  const [only] = clients
  if (only === undefined) return []
  if (clients.length === 1) {
    const rows = [...sourceRows, ...describeClient(report, only, style), ...lastRows]
    const lines = formatLabeled(rows, style)
    if (lines.length <= room || report.figures?.longer == null) return lines.slice(0, room)
    // The verdict may not state the results of a longer run, so they stay even if they exceed the screen.
    const results = rows.filter(([label]) => !SETUP_LABELS.has(label))
    return formatLabeled(results, style)
  }
  const read = createCountReader(report)
  const focus = clients.findIndex(({ name }) => read('wrong_jobs', name) > 0)
  const format = (shown: typeof clients): Section => [
    ...formatClients(report, shown, style),
    ...formatLabeled([...sourceRows, ...listRetryRows(shown, report.scenario), ...lastRows], style),
  ]
  return fitItems(clients, { focus, room, noun: 'client' }, format, style)
}

/** The rate of requests is shown with this many significant digits. */
const RATE_DIGITS = 3

/** Returns the rows about all clients together: their load on the active node, and why their requests take no time. */
function listLoadRows(report: RunReport): readonly (readonly [string, string])[] {
  const { scenario, run, runtime } = report
  const add = (name: CountName): number => sumBy(scenario.clients, (one) => createCountReader(report)(name, one.name))
  const [requests, forwarded, jobs] = [add('requests'), add('forwarded'), add('jobs')]
  if (jobs === 0 || requests === 0) return []
  const { activeRequests } = run.measurements.jobLoad(null)
  const jobRate = run.measurements.jobRate()
  const perSecond = jobRate === null ? null : Number(((jobRate * activeRequests) / jobs).toPrecision(RATE_DIGITS))
  const active = `${count(activeRequests, 'request')} on the active node${perSecond === null ? '' : ` (${perSecond}/s)`}`
  const isInstant =
    runtime !== 'live' &&
    scenario.clients.some(
      ({ name }) => run.measurements.value({ name: 'latency', client: name }, { kind: 'med' }) === 0,
    )
  return [
    ['load', `${active}; ${formatShare(forwarded / requests)} of all were forwarded`],
    ...(isInstant ? [['times', 'reads take 0s without network.client or server.service_time'] as const] : []),
  ]
}

/** Returns a row for each way to retry, with the names of the clients that share it. */
function listRetryRows(clients: readonly ClientLoad[], scenario: Scenario): readonly (readonly [string, string])[] {
  const groups = groupBy(clients, (client) => summarizeRetries(client, scenario) ?? 'nothing')
  return Array.from(groups, ([text, group], at) => [
    at === 0 ? 'retries' : '',
    `${groups.size === 1 ? 'each client' : group.map(({ name }) => name).join(', ')}: ${text}`,
  ])
}

const formatPercentile = ({ run }: RunReport, client: string, percent: number, name: MetricName = 'latency'): string =>
  formatLatency(run.measurements.value({ name, client }, { kind: 'percentile', percent }))

function describeClient(
  report: RunReport,
  load: ClientLoad,
  { columns }: TextStyle,
): readonly (readonly [string, string])[] {
  const { name: client, mitigation } = load
  const retries = summarizeRetries(load, report.scenario)
  const traits = [
    ...(mitigation === 'none' ? [] : [`preset: ${mitigation}`]),
    ...(retries === null ? ['no retries'] : []),
  ]
  const read = (name: CountName): number => createCountReader(report)(name, client)
  const { status } = dialectOf(report.scenario.server).behind
  const groups = listWrongJobs(report.scenario, report.run.measurements)
  const stale = countByOutcome(groups.filter(({ outcome }) => outcome !== 'failed'))
  // A count of 0 would contradict the stale reads that harmed no job, or that made a job fail.
  const shown = read('stale_reads') === 0 && stale.length === 0 ? [[HARM_WORDS['stale-read'].past, 0] as const] : stale
  const outcomes = shown.map(([verb, jobs]) => `, ${formatNumber(jobs)} ${verb}`).join('')
  const counts = `${formatNumber(read('failed_jobs'))} of ${formatNumber(read('jobs'))} failed${outcomes};`
  const times = `p50 ${formatPercentile(report, client, 50, 'job_time')}, p95 ${formatPercentile(report, client, 95, 'job_time')}`
  const isOneLine = `  requests  ${counts} ${times}`.length <= columns
  return [
    ['client', traits.length === 0 ? client : `${client} (${traits.join(', ')})`],
    ...(retries === null ? [] : [['retries', retries] as const]),
    ['jobs', isOneLine ? `${counts} ${times}` : counts],
    ...(isOneLine ? [] : [['', times] as const]),
    [
      'requests',
      `${formatNumber(read('http_412'))} of ${formatNumber(read('requests'))} got ${status}, ${formatNumber(read('retries'))} retried; p50 ${formatPercentile(report, client, 50)}, p99 ${formatPercentile(report, client, 99)}`,
    ],
  ]
}

function formatClients(report: RunReport, clients: RunReport['scenario']['clients'], style: TextStyle): Section {
  const read = createCountReader(report)
  const columns: readonly Column[] = [
    { title: 'client', align: 'left' },
    { title: 'preset', align: 'left', importance: 5 },
    { title: 'jobs', align: 'right' },
    { title: 'failed', align: 'right' },
    { title: 'stale', align: 'right' },
    { title: `got ${dialectOf(report.scenario.server).behind.status}`, align: 'right', importance: 4 },
    { title: 'p99', align: 'right', importance: 1 },
    { title: 'job p50', align: 'right', importance: 2 },
    { title: 'job p95', align: 'right', importance: 3 },
  ]
  const rows = clients
    .map((client) => ({ name: client.name, preset: namePreset(client) }))
    .map(({ name, preset }) => ({
      cells: [
        name,
        preset,
        formatNumber(read('jobs', name)),
        formatNumber(read('failed_jobs', name)),
        formatNumber(read('old_value_jobs', name) + read('missed_hand_over_jobs', name)),
        `${formatNumber(read('http_412', name))} of ${formatNumber(read('requests', name))}`,
        formatPercentile(report, name, 99),
        formatPercentile(report, name, 50, 'job_time'),
        formatPercentile(report, name, 95, 'job_time'),
      ].map((text) => ({ text })),
    }))
  return textTable(columns, rows, { style: { ...style, columns: style.columns - 2 } }).map((line) => `  ${line}`)
}
