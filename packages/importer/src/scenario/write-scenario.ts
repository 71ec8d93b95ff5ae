/** Writes what was imported as the text of a scenario, with comments. */

import { parseStalls } from '@fourtwelve/comparison'
import type { VaultConfig } from '@fourtwelve/files/vault-config'
import type { SavedProbe } from '@fourtwelve/probe'
import { formatDuration, seconds, type DialectName, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { count, wrapText } from '@fourtwelve/report/text'
import { STANDBYS_MAX } from '@fourtwelve/scenario'
import { stringify } from 'yaml'
import { describeJob, type Client } from '../jobs/clients.ts'
import { findLogin } from '../jobs/job.ts'
import type { LoggedWorkload, LogSummary } from '../jobs/workload.ts'
import { detectVersions, writeFlow, type FlowLine } from './flow.ts'
import { Setup, type Role } from './setup.ts'
import { findSigningKeys } from './transit.ts'

export interface Sources extends LoggedWorkload {
  readonly dialect: DialectName
  readonly config: VaultConfig | null
  readonly probe: SavedProbe | null
}

export interface WrittenScenario {
  readonly text: string
  /** The engines and auth methods that have a stand-in. */
  readonly replaced: readonly string[]
}

const WHERE_412S_ARE: string =
  'A 412 is never in an audit log: Vault rejects the request before it logs. Look for 412s in the logs of your ' +
  'clients or your load balancer, in the metric vault_core_response_status_code, or in the server log with ' +
  'log_requests_level.'

/** What an audit log does not show of the harm that lag does. */
export const NOT_IN_LOG: Readonly<Record<DialectName, string>> = {
  vault: WHERE_412S_ARE,
  openbao:
    'An audit log of OpenBao shows an old value as a successful read, and never has the 429 of a standby that is ' +
    'behind: look for those in the logs of your clients or your load balancer. A login that a standby forwards is ' +
    'in its log as a failed request.',
}

const NAMES_ARE_COPIED = 'Paths and names are copied from the audit log. Read them before you share this file.'

export const GUESSED_LAGS: Readonly<Record<DialectName, string>> = { vault: '1500ms', openbao: 'raft' }
const STANDBYS_DEFAULT = 2
/** A run has about as many jobs, within these seconds. */
const RUN = { jobs: 400, timeMin: 5, timeMax: 600 }
const COMMENT_WIDTH = 100
const ROLES_NAMED_MAX = 5
/** In seconds. A token outlives its job, also if that has to retry. */
const TTL_MARGIN = 30

const inline = (value: JsonValue): string =>
  stringify(value, { collectionStyle: 'flow', lineWidth: 0, blockQuote: false, doubleQuotedAsJSON: true })
    .trim()
    .replaceAll(/\n\s*/g, ' ')

const comment = (text: string, indent: string = ''): readonly string[] =>
  wrapText(text, COMMENT_WIDTH - indent.length).map((line) => `${indent}# ${line}`)

export function writeScenario(sources: Sources): WrittenScenario {
  const { dialect, clients, log } = sources
  const setup = new Setup(clients.flatMap(({ kind }) => kind.steps.map(({ operation }) => operation.namespace)))
  const isVersioned = detectVersions(clients.map(({ kind }) => kind))
  const shared = { setup, isVersioned, signingKeys: findSigningKeys(clients.map(({ kind }) => kind)) }
  const flows = clients.map((client) => writeFlow(client.kind, chooseRole(client, clients), shared))
  const rate = clients.reduce((sum, client) => sum + client.rate, 0)
  const duration = Math.max(RUN.timeMin, Math.min(RUN.timeMax, Math.ceil(RUN.jobs / rate / 5) * 5))
  const lines = [
    ...comment('Written by `fourtwelve import`. Next: npx fourtwelve compare FILE'),
    ...(log === null ? [] : [...comment(NAMES_ARE_COPIED), ...comment(NOT_IN_LOG[dialect])]),
    'question: Which mitigation keeps these jobs from failing?',
    ...(dialect === 'vault' ? [] : [`dialect: ${dialect}`]),
    ...writeLag(sources),
    ...writeServer(sources),
    `duration: ${formatDuration(seconds(duration))}`,
    ...writeOtherLoad(log),
    '',
    ...comment(log === null ? 'These jobs are an example. Import an audit log to get your own.' : describeLog(log)),
    'clients:',
    ...clients.flatMap((client, at) => writeClient(client, flows[at] ?? [], duration)),
    '',
    'expect: { thresholds: { failed_jobs: [count==0], old_value_jobs: [count==0] } }',
    '',
    ...comment('The rest sets up what the jobs need. All policies, credentials and values in it are made up.'),
    'given:',
    '  requests:',
    ...[...setup.requests].map(
      ([put, body]) => `    - ${inline(Object.keys(body).length === 0 ? { put } : { put, body })}`,
    ),
    ...(setup.values.size === 0 ? [] : ['values:', ...[...setup.values].map(([name, text]) => `  ${name}: ${text}`)]),
  ]
  return {
    text: `${lines.join('\n')}\n`,
    replaced: [...new Set(flows.flat().flatMap(({ replaces }) => replaces ?? []))],
  }
}

/** Whether the probe found only standbys that serve no reads, as those of Vault Community do. */
export const findsForwarding = (probe: SavedProbe | null): boolean =>
  probe?.lag === null && probe.standbys.length > 0 && probe.standbys.every(({ state }) => state === 'serves-no-reads')

export const STANDBYS_FORWARD: string =
  'The probed standbys serve no reads, so those of the scenario forward every request. Lag then causes no error and ' +
  'no stale read, and there is nothing to mitigate.'

/** Returns the settings of the scenario. The running cluster counts for more than its configuration. */
export const chooseServer = ({ dialect, probe, config }: Sources): JsonObject => ({
  ...config?.server,
  ...(findsForwarding(probe)
    ? { [dialect === 'vault' ? 'disable_performance_standby' : 'disable_standby_reads']: true }
    : {}),
})

/** Returns 0 if the probe does not tell. */
function countProbed(probe: SavedProbe | null): number {
  if (probe === null) return 0
  const isForwarding = findsForwarding(probe)
  if (probe.standby_count !== undefined && !isForwarding) return probe.standby_count ?? 0
  return probe.standbys.filter(
    ({ balancer, state }) => balancer !== true && (isForwarding || state !== 'serves-no-reads'),
  ).length
}

function writeLag({ dialect, probe, config }: Sources): readonly string[] {
  const probed = countProbed(probe)
  const joined = config?.standbys ?? 0
  // A probe knows only the nodes that it was given.
  const [standbys, source] =
    probed + joined === 0
      ? [STANDBYS_DEFAULT, 'a guess']
      : probed >= joined
        ? [Math.min(probed, STANDBYS_MAX), 'as probed']
        : [joined, 'by the retry_join blocks']
  const topology = `topology: { standbys: ${standbys} } # ${source}`
  if (findsForwarding(probe)) return [topology, ...comment(STANDBYS_FORWARD)]
  const lag = probe?.lag ?? null
  return [
    topology,
    lag === null
      ? `lag: ${GUESSED_LAGS[dialect]} # a guess: measure yours with \`fourtwelve probe\``
      : `lag: ${inline(addStalls(lag, probe?.stalls))} # as probed`,
  ]
}

function addStalls(lag: JsonValue, stalls: string | undefined): JsonValue {
  const spikes = stalls === undefined ? null : parseStalls(stalls)
  if (spikes === null) return lag
  const { every, add, for: time } = spikes
  return { default: lag, spikes: { every: formatDuration(every), add: formatDuration(add), for: formatDuration(time) } }
}

function writeServer(sources: Sources): readonly string[] {
  const server = chooseServer(sources)
  const { storage = null, ignored = [], warnings = [] } = sources.config ?? {}
  const facts = [
    ...(storage === null ? [] : [`The storage is ${storage}.`]),
    ...warnings,
    ...(ignored.length === 0 ? [] : [`Ignored in the configuration: ${ignored.join(', ')}.`]),
  ]
  const settings = Object.keys(server).length === 0 ? [] : stringify({ server }).trimEnd().split('\n')
  return [...(facts.length === 0 ? [] : comment(facts.join(' '))), ...settings]
}

function writeOtherLoad(log: LogSummary | null): readonly string[] {
  const percent = Math.min(100, Math.round(100 * (log?.otherLoad ?? 0)))
  if (percent === 0) return []
  return [
    ...comment('The requests that no client below plays, if an active node of 2 cores handled them all.'),
    `active_busy: ${percent}%`,
  ]
}

const formatTime = (time: number): string => formatDuration(seconds(Math.max(1, Math.round(time / 1_000))))

export const describeGaps = ({ from, to, gaps, gapTime }: LogSummary): string =>
  `The log has ${count(gaps, 'long gap')} without a request, ${formatTime(gapTime)} in all. ` +
  `Rates are for the other ${formatTime(to - from - gapTime)}.`

function describeLog(log: LogSummary): string {
  const { requests, failed, jobs, from, to, gaps, peakFactor } = log
  return [
    `The log has ${count(jobs, 'job')} and ${count(requests, 'request')} in ${formatTime(to - from)}.`,
    ...(gaps === 0 ? [] : [describeGaps(log)]),
    ...(failed === 0 ? [] : [`${count(failed, 'failed request')} ${failed === 1 ? 'is' : 'are'} left out.`]),
    ...(peakFactor === 1 ? [] : [`Rates are for its busiest 10 minutes: ${peakFactor.toFixed(1)} times the average.`]),
    'A client has the most common steps of its jobs, and pauses that 99 of 100 jobs exceed.',
    'Without `client`, the log does not tell the program: it is played without retries.',
  ].join(' ')
}

/** A role that issued both types of tokens is played with service tokens, which can do everything. */
function chooseRole({ kind }: Client, clients: readonly Client[]): Role {
  const login = findLogin(kind.steps)
  const kinds = clients
    .map((client) => client.kind)
    .filter(
      ({ role, steps }) => role.toLowerCase() === kind.role.toLowerCase() && findLogin(steps)?.mount === login?.mount,
    )
  const pauses = kinds.map(({ steps }) => steps.reduce((sum, { pause }) => sum + pause, 0))
  const ttl = kind.ttl === 0 ? 0 : Math.max(kind.ttl, Math.ceil(Math.max(...pauses) / 1_000) + TTL_MARGIN)
  return { name: kind.role, isBatch: kinds.every(({ isBatch }) => isBatch), ttl }
}

function writeClient(client: Client, flow: readonly FlowLine[], duration: number): readonly string[] {
  const { name, kind, arrival, rate } = client
  const burst = Math.min(arrival.burst, Math.ceil(rate * duration))
  const written = {
    rate: formatRate(rate),
    ...(arrival.isRegular ? {} : { executor: 'poisson' }),
    ...(burst > 1 ? { burst } : {}),
  }
  return [
    ...(kind.starts.length === 0 ? [] : comment(describeClient(client), '  ')),
    `  - name: ${inline(name)}`,
    ...(kind.program === null ? [] : [`    client: ${kind.program} # by its User-Agent`]),
    `    arrival: ${inline(written)}`,
    '    routing: random',
    '    flow:',
    ...flow.map((line) => `      - ${inline(line.request)}${line.comment === '' ? '' : ` # ${line.comment}`}`),
  ]
}

function describeClient({ kind, others, arrival, adjusted }: Client): string {
  const roles = [...new Set(others.map(({ role }) => role))]
  const more = roles.length > ROLES_NAMED_MAX ? ` and ${count(roles.length - ROLES_NAMED_MAX, 'more role')}` : ''
  const similar = count(
    others.reduce((sum, { starts }) => sum + starts.length, 0),
    'similar job',
  )
  const reason = adjusted === 'raised' ? 'so that a short run has some' : 'because lag cannot hurt these jobs'
  return [
    `${count(kind.starts.length, 'job')}: ${describeJob(kind)}.`,
    ...(others.length === 0
      ? []
      : [`It also stands for ${similar} of ${roles.slice(0, ROLES_NAMED_MAX).join(', ')}${more}.`]),
    ...(arrival.peak > 2 * Math.max(1, arrival.rate) ? [`Up to ${arrival.peak} began within a second.`] : []),
    ...(adjusted === null ? [] : [`The rate is ${adjusted} from ${formatRate(arrival.rate)}, ${reason}.`]),
  ].join(' ')
}

const RATE_MIN = 1e-6

export function formatRate(perSecond: number): string {
  const round = (rate: number): number => Math.max(RATE_MIN, Number(rate.toPrecision(2)))
  if (round(perSecond) >= 1) return `${round(perSecond)}/s`
  return round(perSecond * 60) >= 1 ? `${round(perSecond * 60)}/min` : `${round(perSecond * 3_600)}/h`
}
