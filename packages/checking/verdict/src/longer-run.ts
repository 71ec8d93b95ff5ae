/**
 * Runs a file for longer, to decide its limits on all jobs together, such as a p99 or a share of failed jobs. Unlucky
 * runs cannot decide those limits, because they force a lag, a fault or a route.
 */

import { formatDuration, micros, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { constantLag } from '@fourtwelve/runtime-contract'
import {
  findGap,
  getWrittenName,
  hasFixedJobCount,
  type Measurements,
  type Scenario,
  type Setting,
  type Threshold,
} from '@fourtwelve/scenario'
import { areLimitsClear, canBeClear } from './clear-limits.ts'
import { findMissedLimitHarm, findRepeatHarm } from './harm.ts'
import { measureConditions } from './decide-conditions.ts'
import { listJobLimits } from './thresholds/job-limits.ts'
import { arePeriodsAlike, coverPeriods, findTimeForPeriods } from './periods.ts'
import type { LongerRun, MeasuredRun } from './run-report.ts'
import { keepsFewConnections } from './unlucky/draw-jobs.ts'
import { drawUnluckyRun } from './unlucky/sampler.ts'
import type { Doubt } from './unlucky/search.ts'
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

/** Returns how long the jobs must run, so that chance hardly affects whether they meet a limit. */
function findDecidingTime({ scenario, run }: MeasuredRun, { metric, aggregate, limit }: Threshold): number {
  const jobs = Math.max(1, run.measurements.valueOfWhole({ ...metric, name: 'jobs' }, COUNT))
  const shares: Partial<Record<Threshold['aggregate']['kind'], number>> = { rate: limit, count: limit / jobs }
  const share = 'percent' in aggregate ? 1 - aggregate.percent / 100 : (shares[aggregate.kind] ?? 0.5)
  const { allowed, fewest, enough } = DECIDING_JOBS
  const needed = share > 0 ? Math.min(allowed / share, Math.max(enough, fewest / share)) : enough
  return ((scenario.duration ?? 0) * Math.round(needed)) / jobs
}

/** Returns the settings with which clients that would all end early keep starting jobs in a longer run. */
function raiseFlowsMax(scenario: Scenario, duration: number, scale: number): readonly Setting[] {
  const jobs = new Map<string, number>()
  for (const client of hasFixedJobCount(scenario) ? scenario.clients : []) {
    const { arrival, flowsMax } = client
    if (flowsMax === null || arrival.kind === 'once') continue
    const name = getWrittenName(client)
    const own = 'per' in arrival ? (duration * arrival.count) / arrival.per : flowsMax * scale
    jobs.set(name, (jobs.get(name) ?? 0) + Math.ceil(own))
  }
  return [...jobs].map(([name, max]) => [`clients.${name}.flows_max`, String(max)])
}

/**
 * Repeats the run for long enough to decide the doubts, and for at least `needed`. Returns undefined if the first run
 * was that long. If all periods of its spikes are alike, fewer of them are enough for a result far from the limits.
 */
export function runLonger(
  report: MeasuredRun,
  needed: number,
  doubts: readonly Doubt[],
  file: RepeatedFile,
): LongerRun | undefined {
  const { scenario, evaluation } = report
  const { clients } = scenario
  const first = scenario.duration ?? 0
  const forJobs = Math.max(0, ...doubts.map(({ limit }) => findDecidingTime(report, limit)))
  const gaps = clients.flatMap((client) => findGap(client, clients) ?? [])
  const wanted = Math.max(needed, forJobs, gaps.length === 0 ? 0 : findTimeForPeriods(scenario))
  const movesConnections = doubts.length > 0 && clients.some((client) => keepsFewConnections(scenario, client))
  const isShort = wanted > first || (needed > 0 && hasFixedJobCount(scenario))
  if (!isShort && !movesConnections) return undefined
  const [full, ifClear] = [isShort ? coverPeriods(scenario, wanted) : first, coverPeriods(scenario, forJobs)]
  const mayBeEnough =
    arePeriodsAlike(scenario, Math.max(...gaps)) &&
    ifClear > first &&
    ifClear <= SHORTER_SHARE_MAX * full &&
    listJobLimits(scenario).every(canBeClear) &&
    evaluation.mustHappen.every(({ holds }) => holds)
  const plan = { raisesJobs: doubts.length > 0, unlucky: movesConnections ? doubts[0]?.number : undefined }
  const shorter = mayBeEnough ? simulateLonger(report, ifClear, plan, file) : null
  return (shorter?.isClear === true ? shorter : simulateLonger(report, full, plan, file)).judge()
}

interface LongerPlan {
  /** Whether clients that would end early get more jobs. */
  readonly raisesJobs: boolean
  /** The unlucky run with this number puts the kept connections on a standby. */
  readonly unlucky: number | undefined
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

function simulateLonger(
  { scenario, run, events }: MeasuredRun,
  needed: number,
  { raisesJobs, unlucky }: LongerPlan,
  file: RepeatedFile,
): SimulatedLonger {
  const first = scenario.duration ?? 0
  const duration = micros(needed > first ? Math.ceil(needed / MICROS_PER_SECOND) * MICROS_PER_SECOND : first)
  const scale = first === 0 ? 1 : duration / first
  const moreJobs = raisesJobs && scale > 1 ? raiseFlowsMax(scenario, duration, scale) : []
  const set = addSettings(file.set, [
    ...(scale === 1 ? [] : [['duration', formatDuration(duration)] as const]),
    ...moreJobs,
  ])
  const variant = { set, seed: scenario.seed, unlucky }
  const isPossible = !hasFixedJobCount(scenario) || moreJobs.length > 0 || (scale === 1 && unlucky !== undefined)
  const loaded = isPossible && events * scale <= limitEvents(events) ? file.load(variant) : null
  const longer = loaded !== null && unlucky !== undefined ? drawUnluckyRun(loaded, unlucky) : loaded
  const result = simulateVariant(longer, events, file.watch?.('as a longer run', duration))
  const undecided = { duration, movesConnections: unlucky !== undefined, conditions: [], harm: null, repro: null }
  if (longer === null || result === null) return { isClear: false, judge: () => ({ ...undecided, outcome: 'skipped' }) }
  const share = moreJobs.length === 0 ? scale : result.measurements.counts().jobs / run.measurements.counts().jobs
  const harm = findRepeatHarm(scenario, result) ?? findMissedLimitHarm(scenario, result.measurements, share)
  const isClear = areLimitsClear(scenario, result.measurements, share)
  const conditions = measureConditions(scenario, result.measurements, share, harm)
  const ran = { ...undecided, outcome: 'ran', finished: { scenario: longer, run: result.run }, conditions } as const
  if (harm === null) return { isClear, judge: () => ran }
  const hasCalmHarm = (one: Scenario): boolean => {
    const calm = simulateVariant(
      { ...one, faults: [], lag: { default: constantLag(micros(0)), links: [] } },
      events,
      file.watch?.('without lag or faults', one.duration ?? 0),
    )
    const limits = calm && findMissedLimitHarm(scenario, calm.measurements, one === scenario ? 1 : share)
    return calm !== null && (findRepeatHarm(scenario, calm) !== null || (raisesJobs && limits !== null))
  }
  const isSlow = ['job_time', 'latency'].includes(harm.threshold?.metric.name ?? '')
  const isSpoiled = (): boolean =>
    (!isSlow || mayHaveAged(scenario, result.measurements)) && hasCalmHarm(longer) && !hasCalmHarm(scenario)
  const repro = file.writeCommand(variant)
  return {
    isClear,
    judge: () => (isSpoiled() ? { ...undecided, outcome: 'spoiled' } : { ...ran, harm, repro }),
  }
}
