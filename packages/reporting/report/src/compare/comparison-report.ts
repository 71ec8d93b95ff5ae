/** Says what a comparison has simulated: the jobs, the lag, and every assumption that decides the result. */

import { nameProgram, PROGRAMS } from '@fourtwelve/client'
import { describeLag, lagOfLink, statedLag, type LagModel } from '@fourtwelve/runtime-contract'
import {
  countRunsInRound,
  findPlatform,
  getSituation,
  getStatedLag,
  hasStep,
  measuredLag,
  rateOf,
  WORKLOADS,
  type AcrossClusters,
  type Comparison,
  type Mitigation,
  type MitigationResult,
  type Workload,
  type WorkloadName,
} from '@fourtwelve/comparison'
import {
  dialectOf,
  formatDuration,
  linkEnds,
  MICROS_PER_MS,
  sumBy,
  type Dialect,
  type LinkId,
} from '@fourtwelve/protocol'
import {
  hasOwnPolicy,
  countStatedRetries,
  findScaledLogin,
  findVersion,
  getCores,
  hasOwnServiceTimes,
  linksAtStart,
  nameServers,
  PARTS,
  type ClientLoad,
} from '@fourtwelve/scenario'
import { count, formatShare, joinWords } from '@fourtwelve/text'
import { formatJobTime } from './comparison-rows.ts'

export interface ComparisonReport extends Comparison {
  /** The file, or the name of a built-in workload. */
  readonly workload: string
  /** The workload before any mitigation is applied. */
  readonly scenario: Workload
  readonly runtime: 'simulation' | 'live'
  /** Which mitigations work across clusters, or null if that was not measured. */
  readonly acrossClusters: AcrossClusters | null
  /** The recommendation for jobs that only log in and read, if it was looked for and is safe. */
  readonly readOnlyFix?: Mitigation | null
  /** The command that repeats the comparison. */
  readonly command: string
  /** `settings` has the values of `--set`, and those of the flags that stand for one. */
  readonly settings?: readonly (readonly [path: string, value: string])[]
}

export function lagPercentilesMs(results: readonly MitigationResult[]): {
  readonly p10: number | null
  readonly p50: number | null
  readonly p90: number | null
} {
  const measured = results.find(({ totals }) => totals.lags.length > 0)?.totals
  const ms = (percentile: number): number | null => {
    const lag = measured === undefined ? null : measuredLag(measured, percentile)
    return lag === null ? null : lag / MICROS_PER_MS
  }
  return { p10: ms(10), p50: ms(50), p90: ms(90) }
}

function describeUsualLag(lag: LagModel): string {
  if (lag.kind === 'raft') return 'up to 100ms (raft)'
  const { distribution } = lag
  if (distribution.dist === 'uniform')
    return `${formatDuration(distribution.min)} to ${formatDuration(distribution.max)}`
  const calm = { ...lag, spikes: null }
  const median = distribution.dist === 'constant' ? undefined : statedLag(calm)?.quantile(0.5)
  return median === undefined
    ? describeLag(calm)
    : `about ${formatJobTime(median / MICROS_PER_MS).replace(/(?<=^[\d.]+)(?=[mu]?s$)/, ' ')}`
}

/** Names a link for the reader: as the standby that it leads to, or by both ends if it leads to another cluster. */
function describeLink(link: LinkId, { topology }: Workload): string {
  const [from, to] = linkEnds(link)
  return topology.some(({ name }) => name === to) ? `the link from ${from} to ${to}` : `standby ${to}`
}

/**
 * States the default lag and its stalls, the links whose usual lag differs, and the number of faults. The default is
 * left out if no link has it, unless a fault may turn the active node into a standby with that lag.
 */
export function describeWholeLag(workload: Workload): string {
  const plan = getStatedLag(workload)
  const usual = describeUsualLag(plan.default)
  const links = plan.links.flatMap(({ link, lag }) =>
    describeUsualLag(lag) === usual ? [] : [`${describeUsualLag(lag)} on ${describeLink(link, workload)}`],
  )
  const spikes = plan.default.kind === 'raft' ? null : plan.default.spikes
  const faults = workload.faults.length + workload.steps.filter(({ kind }) => kind === 'fault').length
  const isUsed =
    faults > 0 || linksAtStart(workload.topology).some((link) => describeUsualLag(lagOfLink(plan, link)) === usual)
  return [
    links.length === 0 ? usual : isUsed ? `${usual} (${links.join(', ')})` : joinWords(links),
    spikes === null ? '' : `, with a stall of ${formatDuration(spikes.add)} every ${formatDuration(spikes.every)}`,
    faults === 0 ? '' : `, with the ${count(faults, 'fault')} of the file`,
  ].join('')
}

/** What a job does: `workload` is a built-in one, or a file. */
export const jobText = (workload: string, subject: string = 'The jobs'): string =>
  Object.hasOwn(WORKLOADS, workload)
    ? `${subject} ${WORKLOADS[workload as WorkloadName].help}.`
    : `${subject} come from ${workload}.`

const formatRate = (rate: number): string =>
  rate < 0.1 ? `${Number((rate * 3600).toPrecision(3))}/h` : `${Number(rate.toPrecision(3))}/s`

export function workloadText({ workload, scenario, runtime }: ComparisonReport): string {
  const [rate, simulated] = [rateOf(scenario), rateOf({ clients: scenario.clients })].map((one) =>
    one === null ? null : formatRate(one),
  )
  const sampled = simulated === rate ? '' : ` (${runtime === 'live' ? 'run' : 'simulated'} at ${simulated})`
  const arrivals = rate === null ? 'The' : `They arrive at ${rate}${sampled}, and the`
  const standbys = sumBy(scenario.topology, (cluster) => cluster.standbys)
  return `${jobText(workload)} ${arrivals} ${runtime === 'live' ? 'live ' : ''}cluster has ${count(standbys, 'standby')}.`
}

/** Describes a client's retries. The text is empty for a known program with its default settings. */
function describeBehavior({ program, mitigation, retry, flow }: ClientLoad): string {
  if (flow.some(hasOwnPolicy)) return ' with retries by request'
  const retries = countStatedRetries(retry)
  if (retries !== null) return ` with ${retries} ${retries === 1 ? 'retry' : 'retries'}`
  if (program !== undefined && PROGRAMS[program].preset === mitigation) return ''
  return mitigation === 'none' ? ' without retries' : ` with the preset ${mitigation}`
}

/** Names each behavior once, after the programs that have it. */
function describeClients(clients: readonly ClientLoad[], dialect: Dialect): string {
  const unknown = clients.some(({ program }) => program !== undefined) ? 'other clients' : 'clients'
  const groups = [...new Set(clients.map(describeBehavior))].map((behavior) => {
    const programs = clients.filter((client) => describeBehavior(client) === behavior).map(({ program }) => program)
    const titles = programs
      .toSorted((a, b) => Number(a === undefined) - Number(b === undefined))
      .map((program) => (program === undefined ? unknown : nameProgram(program, dialect)))
    return joinWords([...new Set(titles)]) + behavior
  })
  return groups.join(', and ')
}

const ROUTING_TEXTS: Readonly<Record<ClientLoad['routing']['kind'], string>> = {
  random: 'a random node for each request',
  'round-robin': 'the next node for each request',
  sticky: 'one node for each connection',
  'active-only': 'only the active node',
  node: 'fixed nodes',
}

function describeServers(scenario: Workload, dialect: Dialect): readonly string[] {
  if (findVersion(scenario) !== null) return [`${nameServers(scenario)} (--set server.version)`]
  return dialect.name === 'vault' ? [] : [`${dialect.product} (--dialect)`]
}

export const LOGIN_ASSUMPTION = 'logins with'
const LOGIN_NAMES = { approle: 'AppRole', jwt: 'JWT' } as const

/** Names the auth method whose CPU time each login is charged, if the service times decide that instead of the path. */
export function nameChargedLogin(workload: Workload): string | null {
  const method = findScaledLogin(workload.serviceTime, getCores(workload))
  return method === undefined || !hasStep(workload, 'login') ? null : LOGIN_NAMES[method]
}

export const describeClientDelay = ({ network: { client } }: Workload): string =>
  `${client.dist === 'constant' ? formatDuration(client.value) : `a ${client.dist} delay`} from client to node (--set network.client)`

/** Each assumption ends with the flag that changes it. */
export function listAssumptions(scenario: Workload): readonly string[] {
  const { clients } = scenario
  const { canChange, activeBusy } = getSituation(scenario)
  const join = (texts: readonly string[]): string => [...new Set(texts)].join(' and ')
  const login = nameChargedLogin(scenario)
  const dialect = dialectOf(scenario.server)
  const cores = `${count(getCores(scenario), 'core')}${dialect.name === 'vault' ? '' : ", as fast as Vault's,"}`
  const platform = findPlatform(scenario)
  const speed = hasOwnServiceTimes(scenario) ? 'your service times' : cores
  return [
    ...describeServers(scenario, dialect),
    `${describeClients(clients, dialect)} (--client)`,
    ...(platform === null ? [] : [`${platform} (--platform)`]),
    `${canChange.length === PARTS.length ? 'anything' : canChange.length === 0 ? 'nothing' : `only ${canChange.join(', ')}`} may change (--can-change)`,
    `${join(clients.map(({ routing }) => ROUTING_TEXTS[routing.kind]))} (--balancing)`,
    `an active node with ${speed} and ${activeBusy === 0 ? 'no' : formatShare(activeBusy)} other load (--active-busy)`,
    describeClientDelay(scenario),
    ...(login === null ? [] : [`${LOGIN_ASSUMPTION} ${login} (--set server.service_time)`]),
  ]
}

export function describeSample(report: ComparisonReport): readonly string[] {
  const { results } = report
  return [
    ...(results.some(({ totals }) => totals.strata !== undefined)
      ? ['Stalls are rare, so the runs had extra ones; the percentages are corrected for that.']
      : []),
    ...[describeShortSample(report)].filter((text) => text !== ''),
  ]
}

/** The text is empty if the runs cover the whole range of lags. */
export function describeShortSample({ scenario, runs }: ComparisonReport): string {
  const inRound = countRunsInRound(scenario)
  return runs < inRound ? `These runs cover only part of the range of lags; --runs ${inRound} covers all of it.` : ''
}

export function summarizeJobs({ workload, scenario, runtime, results }: ComparisonReport): string {
  const dialect = dialectOf(scenario.server)
  const sizes = results.map(({ totals }) => totals.jobs)
  const jobs = `${new Set(sizes).size > 1 ? 'At least ' : ''}${count(Math.min(...sizes), runtime === 'live' ? 'live job' : 'job')}`
  const facts = [
    `Lag ${describeWholeLag(scenario)}`,
    count(
      sumBy(scenario.topology, (cluster) => cluster.standbys),
      'standby',
    ),
    ...(findVersion(scenario) === null && dialect.name === 'vault' ? [] : [nameServers(scenario)]),
    describeClients(scenario.clients, dialect),
  ]
  return `${jobText(workload, jobs)} ${facts.join(', ')}.`
}

/**
 * Names the mitigations that work across clusters with performance replication, in the order of the table.
 * The text is empty for a single cluster.
 */
export function acrossClustersText({ scenario, results, acrossClusters: across }: ComparisonReport): string {
  if (scenario.topology.length === 1) return ''
  if (across === null) return 'Whether they work across clusters is not measured on live clusters.'
  const namesIn = (working: ReadonlySet<string>): string =>
    results.flatMap(({ mitigation: { name } }) => (working.has(name) ? [name] : [])).join(', ') || 'none of these'
  return `Mitigations that make the primary's tokens work in a performance secondary: ${namesIn(across.token)}. Mitigations that give read-your-writes across clusters: ${namesIn(across.secret)}.`
}

/** Returns the word for the jobs whose figures the table shows. */
export const nameSampled = ({ runtime }: ComparisonReport): string => (runtime === 'live' ? 'live' : 'simulated')
