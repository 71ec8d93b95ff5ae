/**
 * Runs a file for longer, to decide its limits on all jobs together, such as a p99 or a share of failed jobs. The other
 * repeats cannot decide those limits, because they force a lag, a fault or a route.
 */

import { ON_STANDBY } from '@fourtwelve/comparison'
import { formatDuration, micros, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { constantLag } from '@fourtwelve/runtime-contract'
import {
  getWrittenName,
  isWithinLimit,
  listJobLimits,
  type ClientLoad,
  type Measurements,
  type Scenario,
  type Setting,
  type Threshold,
} from '@fourtwelve/scenario'
import { areLimitsClear, canBeClear } from './clear-limits.ts'
import { findMissedLimitHarm, findRepeatHarm } from './harm.ts'
import type { LongerRun, MeasuredRun } from './run-report.ts'
import { routeClient } from './unlucky/routes.ts'
import type { Doubt } from './unlucky/try-plans.ts'
import { addSettings, limitEvents, simulateVariant, type RepeatedFile } from './variants.ts'

/**
 * Sets the number of jobs in the longer run. The run should have so many that the limit allows `allowed` of them to be
 * slow or harmed, such as 2,000 jobs for a limit of 1%. For a limit such as 0.1%, that would take too long. So a run
 * with at least `enough` jobs is also long enough if the limit allows `fewest` of them to be slow or harmed.
 */
const DECIDING_JOBS = { allowed: 20, fewest: 5, enough: 2_000 }

/**
 * A shorter run is tried before the full one only if it takes at most this share of the full duration, because it may
 * decide nothing.
 */
const SHORTER_SHARE_MAX = 0.5

const COUNT = { kind: 'count' } as const

/** Returns whether every client stops after a fixed number of jobs, so that a longer duration may add no jobs. */
export const mayEndEarly = ({ clients }: Scenario): boolean =>
  clients.every(
    ({ arrival, flowsMax }) => flowsMax !== null || arrival.kind === 'once' || arrival.kind === 'per-hand-over',
  )

/** Returns how long the jobs must run, so that chance hardly affects whether they meet a limit. */
function findDecidingTime({ scenario, run }: MeasuredRun, { metric, aggregate, limit }: Threshold): number {
  const jobs = Math.max(1, run.measurements.valueOfWhole({ ...metric, name: 'jobs' }, COUNT))
  const shares: Partial<Record<Threshold['aggregate']['kind'], number>> = { rate: limit, count: limit / jobs }
  const share = 'percent' in aggregate ? 1 - aggregate.percent / 100 : (shares[aggregate.kind] ?? 0.5)
  const { allowed, fewest, enough } = DECIDING_JOBS
  const needed = share > 0 ? Math.min(allowed / share, Math.max(enough, fewest / share)) : enough
  return ((scenario.duration ?? 0) * Math.round(needed)) / jobs
}

/**
 * Returns whether a client uses round-robin. In the simulation, each session goes through the nodes by itself, so its
 * last retry can be sure to reach the active node. A real load balancer also serves other traffic, which makes the
 * order as good as random.
 */
const takesTurns = ({ routing, flow }: ClientLoad): boolean =>
  routing.kind === 'round-robin' && flow.some(({ node }) => node === null)

/** Returns whether a client keeps so few connections that all of them could be to standbys. */
const keepsFewConnections = ({ topology }: Scenario, { routing, sessions, cluster }: ClientLoad): boolean =>
  routing.kind === 'sticky' && (sessions ?? Infinity) <= (topology.find(({ name }) => name === cluster)?.standbys ?? 0)

/** Returns whether the routes of the first run can differ from real ones, however long that run lasts. */
export const hasLuckyRouting = (scenario: Scenario): boolean =>
  scenario.clients.some((client) => takesTurns(client) || keepsFewConnections(scenario, client))

export const findTimeForDoubts = (report: MeasuredRun, doubts: readonly Doubt[]): number =>
  Math.max(0, ...doubts.map(({ limit }) => findDecidingTime(report, limit)))

/** Returns the settings with which clients that would all end early keep starting jobs in a longer run. */
function raiseFlowsMax(scenario: Scenario, duration: number, scale: number): readonly Setting[] {
  const jobs = new Map<string, number>()
  for (const client of mayEndEarly(scenario) ? scenario.clients : []) {
    const { arrival, flowsMax } = client
    if (flowsMax === null || arrival.kind === 'once') continue
    const name = getWrittenName(client)
    const own = 'per' in arrival ? (duration * arrival.count) / arrival.per : flowsMax * scale
    jobs.set(name, (jobs.get(name) ?? 0) + Math.ceil(own))
  }
  return [...jobs].map(([name, max]) => [`clients.${name}.flows_max`, String(max)])
}

/**
 * Repeats the run with the duration `full`. The shorter duration `ifClear` may be tried first, and is enough if its
 * result is far from the limits.
 */
export function runLonger(
  report: MeasuredRun,
  { full, ifClear }: { readonly full: number; readonly ifClear: number },
  doubts: readonly Doubt[],
  file: RepeatedFile,
): LongerRun {
  const { scenario, evaluation } = report
  const mayBeEnough =
    ifClear > (scenario.duration ?? 0) &&
    ifClear <= SHORTER_SHARE_MAX * full &&
    listJobLimits(scenario).every(canBeClear) &&
    evaluation.mustHappen.every(({ holds }) => holds)
  const shorter = mayBeEnough ? simulateLonger(report, ifClear, doubts, file) : null
  return (shorter?.isClear === true ? shorter : simulateLonger(report, full, doubts, file)).judge()
}

interface SimulatedLonger {
  readonly isClear: boolean
  /**
   * Judges the longer run. If the run shows harm, further simulations find out whether its length alone is the cause.
   */
  readonly judge: () => LongerRun
}

/**
 * Returns whether a run may have harm that comes from its length alone, as when a token expires or a queue grows. If
 * nodes answer at once, and refuse requests only because they are behind, there is no such harm.
 */
function mayHaveAged({ serviceTime }: Scenario, measurements: Measurements): boolean {
  const { requests, ok, http_412: behind, wrong_jobs: wrong } = measurements.counts()
  return requests > ok + behind || wrong > 0 || Object.values(serviceTime).some((time) => time > 0)
}

/**
 * Repeats the run for longer. If `doubts` has limits that unlucky routes could miss, the clients also get the routing
 * that a real load balancer can give them.
 */
function simulateLonger(
  { scenario, run, events }: MeasuredRun,
  needed: number,
  doubts: readonly Doubt[],
  file: RepeatedFile,
): SimulatedLonger {
  const first = scenario.duration ?? 0
  const duration = micros(needed > first ? Math.ceil(needed / MICROS_PER_SECOND) * MICROS_PER_SECOND : first)
  const scale = first === 0 ? 1 : duration / first
  const clients = doubts.length === 0 ? [] : scenario.clients
  const randomized = [...new Set(clients.filter(takesTurns).map(getWrittenName))]
  const moved = clients.filter((client) => keepsFewConnections(scenario, client)).map(({ name }) => name)
  const moreJobs = doubts.length > 0 && scale > 1 ? raiseFlowsMax(scenario, duration, scale) : []
  const set = addSettings(file.set, [
    ...(scale === 1 ? [] : [['duration', formatDuration(duration)] as const]),
    ...moreJobs,
    ...randomized.map((name): Setting => [`clients.${name}.routing`, 'random']),
  ])
  const variant = { set, seed: scenario.seed }
  const standby = doubts.find((doubt) => doubt.standby !== null)?.standby ?? 1
  const move = (loaded: Scenario | null): Scenario | null =>
    loaded && {
      ...loaded,
      clients: loaded.clients.map((one) =>
        moved.includes(one.name) ? routeClient(loaded, one, ON_STANDBY, standby) : one,
      ),
    }
  const routing = [
    ...(randomized.length === 0 ? [] : ['random routing']),
    ...(moved.length === 0 ? [] : ['the kept connections on a standby']),
  ]
  const isPossible = !mayEndEarly(scenario) || moreJobs.length > 0 || (scale === 1 && routing.length > 0)
  const longer = isPossible && events * scale <= limitEvents(events) ? move(file.load(variant)) : null
  const result = simulateVariant(longer, events, file.watch?.('as a longer run', duration))
  const undecided = { duration, routing, happened: [], harm: null, repro: null }
  if (longer === null || result === null) return { isClear: false, judge: () => ({ ...undecided, outcome: 'skipped' }) }
  const share = moreJobs.length === 0 ? scale : result.measurements.counts().jobs / run.measurements.counts().jobs
  const harm = findRepeatHarm(scenario, result) ?? findMissedLimitHarm(scenario, result.measurements, share)
  const isClear = areLimitsClear(scenario, result.measurements, share)
  if (harm === null) {
    const held = scenario.expect.mustHappen.filter(({ metric, comparator, limit }) =>
      isWithinLimit(result.measurements.valueOfWhole(metric, COUNT), comparator, limit),
    )
    return { isClear, judge: () => ({ ...undecided, outcome: 'ran', happened: held.map(({ text }) => text) }) }
  }
  const hasCalmHarm = (one: Scenario): boolean => {
    const calm = simulateVariant(
      { ...one, faults: [], lag: { default: constantLag(micros(0)), links: [] } },
      events,
      file.watch?.('without lag or faults', one.duration ?? 0),
    )
    const limits = calm && findMissedLimitHarm(scenario, calm.measurements, one === scenario ? 1 : share)
    return calm !== null && (findRepeatHarm(scenario, calm) !== null || (doubts.length > 0 && limits !== null))
  }
  const isSlow = ['job_time', 'latency'].includes(harm.threshold?.metric.name ?? '')
  const isSpoiled = (): boolean =>
    (!isSlow || mayHaveAged(scenario, result.measurements)) && hasCalmHarm(longer) && !hasCalmHarm(scenario)
  // A run whose connections were moved to a standby gets no command that repeats it, because `--set` cannot move them
  // under every mitigation.
  const repro = moved.length === 0 ? file.writeCommand(variant) : null
  return {
    isClear,
    judge: () => (isSpoiled() ? { ...undecided, outcome: 'spoiled' } : { ...undecided, outcome: 'ran', harm, repro }),
  }
}
