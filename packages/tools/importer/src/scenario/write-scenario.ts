/** Generates the YAML text of a scenario, with explanatory comments, from the imported files. */

import type { SavedProbe } from '@fourtwelve/probe'
import { formatDuration, seconds, sumBy, type DialectName, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { parseStalls } from '@fourtwelve/runtime-contract'
import { count } from '@fourtwelve/text'
import { STANDBYS_MAX } from '@fourtwelve/scenario'
import { stringify } from 'yaml'
import type { LogSummary } from '../jobs/workload.ts'
import { measureCoverage, type Coverage } from './coverage.ts'
import { writeLagErrors } from './lag-errors.ts'
import { listLostChanges, writeUnsimulatedReads } from './silent-requests.ts'
import { writeClient, writeOtherWrites } from './write-client.ts'
import { comment, inline } from './yaml-text.ts'
import { writePlatform } from './platform.ts'
import { chooseServer, findsForwarding, identifyServers, STANDBYS_FORWARD, writeGuesses } from './servers.ts'
import { shortenGiven, shortenLogins, type ShortGiven } from './short-forms.ts'
import type { Sources } from './sources.ts'
import { toObserved } from '../log/access-log.ts'
import { writeFlows } from './flows.ts'
import {
  countFewSamples,
  findDefaultLag,
  findFasterLags,
  hasProbedRaftLag,
  needsRaftModel,
  GUESSED_WORST_LAGS,
} from './probed-lag.ts'

export interface WrittenScenario {
  readonly text: string
  /** The engines, auth methods and paths of the log that are not simulated, and were replaced with similar ones. */
  readonly replaced: readonly string[]
  /** The names of the made-up clients, which only send writes that other clients read. */
  readonly madeUp: readonly string[]
  readonly coverage: Coverage
}

/** We infer that the metric in this advice counts 412s, but have not observed that on Vault Enterprise. */
const WHERE_412S_ARE: string =
  'A 412 is never in an audit log: Vault rejects the request before it logs. Look for 412s in the logs of your ' +
  'clients or your load balancer, in the metric vault_core_response_status_code, or in the server log with ' +
  'log_requests_level.'

/** For each dialect, a note for the user about the errors that lag causes but that an audit log never records. */
export const NOT_IN_LOG: Readonly<Record<DialectName, string>> = {
  vault: WHERE_412S_ARE,
  openbao:
    'A 429 of a standby that is behind is never in an audit log. If your clients send X-Vault-Index, look for 429s in ' +
    'their logs, or in that of your load balancer.',
}

const NAMES_ARE_COPIED = 'Paths and names are copied from the audit log. Read them before you share this file.'

export const GUESSED_LAGS: Readonly<Record<DialectName, string>> = {
  vault: `${GUESSED_WORST_LAGS.vault}ms`,
  openbao: 'raft',
}
const STANDBYS_DEFAULT = 2
/**
 * The target size of a simulated run. The scenario's duration is chosen to give about `jobs` jobs, but stays between
 * `timeMin` and `timeMax` seconds.
 */
const RUN = { jobs: 400, timeMin: 5, timeMax: 600 }

export function writeScenario(sources: Sources): WrittenScenario {
  const { dialect, clients, log } = sources
  const { setup, flows, otherWrites } = writeFlows(sources, hasProbedRaftLag(dialect, sources.probe))
  const rate = sumBy(clients, (client) => client.rate)
  const duration = Math.max(RUN.timeMin, Math.min(RUN.timeMax, Math.ceil(RUN.jobs / rate / 5) * 5))
  const coverage = measureCoverage(flows, log?.requests ?? 0)
  const { kinds = [], silent = [] } = log?.lagErrors ?? {}
  const hasHandOver = flows.some(({ writer }) => writer !== null)
  const metrics = ['failed_jobs', 'old_value_jobs', ...(hasHandOver ? ['missed_hand_over_jobs'] : [])]
  const given = shortenGiven(setup.requests)
  const samples = countFewSamples(sources.probe)
  const lines = [
    ...comment('Written by `fourtwelve import`. Next: npx fourtwelve compare FILE'),
    ...(log === null ? [] : [...comment(NAMES_ARE_COPIED), ...comment(NOT_IN_LOG[dialect])]),
    'question: Which mitigation keeps these jobs from failing?',
    ...(dialect === 'vault' ? [] : [`dialect: ${dialect}`]),
    ...writePlatform(sources),
    ...writeLag(sources),
    ...(samples === null ? [] : [`lag_samples: ${samples} # so few samples may miss the longest lags`]),
    ...writeServer(sources),
    `duration: ${formatDuration(seconds(duration))}`,
    ...writeOtherLoad(log),
    ...(sources.accessLog === null ? [] : [`observed: ${inline(toObserved(sources.accessLog))}`]),
    ...writeLagErrors(kinds, listLostChanges(silent, flows), flows),
    ...writeUnsimulatedReads(silent, flows),
    '',
    ...comment(
      log === null ? 'These jobs are an example. Import an audit log to get your own.' : describeLog(log, coverage),
    ),
    'clients:',
    ...flows.flatMap((flow) =>
      writeClient({ ...flow, lines: shortenLogins(flow.lines, given) }, duration, log !== null),
    ),
    ...otherWrites.flatMap(writeOtherWrites),
    '',
    `expect: { thresholds: { ${metrics.map((metric) => `${metric}: [count==0]`).join(', ')} } }`,
    '',
    ...comment('The rest sets up what the jobs need. All policies, credentials and values in it are made up.'),
    'given:',
    ...writeAccounts('users', given.users),
    ...writeAccounts('approles', given.approles),
    '  requests:',
    ...[...given.requests].map(
      ([put, body]) => `    - ${inline(Object.keys(body).length === 0 ? { put } : { put, body })}`,
    ),
    ...(setup.values.size === 0 ? [] : ['values:', ...[...setup.values].map(([name, text]) => `  ${name}: ${text}`)]),
  ]
  return {
    text: `${lines.join('\n')}\n`,
    replaced: [...new Set(flows.flatMap((flow) => flow.lines).flatMap(({ replaces }) => replaces ?? []))],
    madeUp: [...sources.addedWriters, ...otherWrites].map(({ name }) => name),
    coverage,
  }
}

const writeAccounts = (key: string, accounts: ShortGiven['users']): readonly string[] =>
  accounts.size === 0
    ? []
    : [`  ${key}:`, ...Array.from(accounts, ([name, fields]) => `    ${inline(name)}: ${inline(fields)}`)]

/** Returns the number of standbys according to the probe, or 0 if there is no probe or it does not show that number. */
export function countProbed(probe: SavedProbe | null): number {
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
  // Use the larger number of standbys, because a probe may have been given only some of the nodes.
  const [standbys, source] =
    probed + joined === 0
      ? [STANDBYS_DEFAULT, 'a guess']
      : probed >= joined
        ? [Math.min(probed, STANDBYS_MAX), 'as probed']
        : [joined, config?.replicas == null ? 'by the retry_join blocks' : 'by the number of replicas']
  const topology = `topology: { standbys: ${standbys} } # ${source}`
  if (findsForwarding(probe)) return [topology, ...comment(STANDBYS_FORWARD)]
  if (needsRaftModel(dialect, probe))
    return [topology, 'lag: raft # up to 100ms, as in a healthy cluster; the probe was too rough to be more exact']
  const lag = findDefaultLag(dialect, probe)
  return [
    topology,
    lag === null
      ? `lag: ${GUESSED_LAGS[dialect]} # a guess: measure yours with \`fourtwelve probe\``
      : `lag: ${inline(writeLagPlan(lag, findFasterLags(dialect, probe, standbys), probe?.stalls))} # as probed`,
  ]
}

function writeLagPlan(slowest: JsonValue, faster: JsonObject, stalls: string | undefined): JsonValue {
  const parsed = stalls === undefined ? null : parseStalls(stalls)
  const spikes = parsed && {
    every: formatDuration(parsed.every),
    add: formatDuration(parsed.add),
    for: formatDuration(parsed.for),
  }
  const rest = { ...faster, ...(spikes === null ? {} : { spikes }) }
  return Object.keys(rest).length === 0 ? slowest : { default: slowest, ...rest }
}

function writeServer(sources: Sources): readonly string[] {
  const server = chooseServer(sources)
  const servers = identifyServers(sources)
  const { storage = null, ignored = [], warnings = [] } = sources.config ?? {}
  const facts = [
    ...(storage === null ? [] : [`The storage is ${storage}.`]),
    ...warnings,
    ...servers.warnings,
    ...(ignored.length === 0 ? [] : [`Ignored in the configuration: ${ignored.join(', ')}.`]),
  ]
  const settings = Object.keys(server).length === 0 ? [] : stringify({ server }).trimEnd().split('\n')
  return [...(facts.length === 0 ? [] : comment(facts.join(' '))), ...settings, ...writeGuesses(servers)]
}

function writeOtherLoad(log: LogSummary | null): readonly string[] {
  const percent = Math.min(100, Math.round(100 * (log?.otherLoad ?? 0)))
  if (percent === 0) return []
  return [
    ...comment(
      'The load of the logged requests that no client below sends, if an active node with 2 cores handled them all.',
    ),
    `active_busy: ${percent}%`,
  ]
}

const formatTime = (time: number): string => formatDuration(seconds(Math.max(1, Math.round(time / 1_000))))

export const describeGaps = ({ from, to, gaps, gapTime }: LogSummary): string =>
  `The log has ${count(gaps, 'long gap')} without a request, ${formatTime(gapTime)} in all. ` +
  `Rates are for the other ${formatTime(to - from - gapTime)}.`

export const describeCoverage = ({ simulated, replaced, leftOut }: Coverage): string =>
  `Of the ${count(simulated + replaced + leftOut, 'request')} in the log: ${simulated.toLocaleString('en-US')} simulated, ` +
  `${replaced.toLocaleString('en-US')} replaced by similar ones, ${leftOut.toLocaleString('en-US')} left out.`

function describeLog(log: LogSummary, coverage: Coverage): string {
  const { requests, jobs, from, to, gaps, peakFactor } = log
  return [
    `The log has ${count(jobs, 'job')} and ${count(requests, 'request')} in ${formatTime(to - from)}.`,
    ...(gaps === 0 ? [] : [describeGaps(log)]),
    describeCoverage(coverage),
    ...(peakFactor === 1 ? [] : [`Rates are for its busiest 10 minutes: ${peakFactor.toFixed(1)} times the average.`]),
    'A job is one pass through the flow of a client. Each flow has the most common steps of such jobs in the log. Where pauses are lists, a job takes the value at the same position in each list.',
    'Where `client` is missing, the log does not name the program, so it is simulated without retries.',
  ].join(' ')
}
