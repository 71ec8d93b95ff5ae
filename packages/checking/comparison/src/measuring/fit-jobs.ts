/** Sizes the runs of a workload: enough jobs, the whole distribution of its lag, and some of its stalls. */

import {
  DEFAULT_CHANGES_EVERY,
  statedLag,
  type LagModel,
  type LagPlan,
  type Spikes,
} from '@fourtwelve/runtime-contract'
import { micros, MICROS_PER_SECOND, seconds, type Micros } from '@fourtwelve/protocol'
import { findJobRate, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { GivenError } from '@fourtwelve/scenario/simulated'
import { dryRun } from './dry-run.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import { changeLags, listLags, rateOf, type SampledLag, type Workload } from '../workloads/workload.ts'

/** Fewer jobs than this are no basis for advice. */
export const JOBS_MIN = 100
/** A run with this many jobs fits a heap of 512 MB. */
const RUN_JOBS_MAX = 25_000
/** The highest rate, in jobs per second. No real active node handles that many. */
export const RATE_MAX = 10_000
/** `fitJobs` aims for at least the jobs that arrive in this time, so that an overloaded node visibly falls behind. */
const RUN_TIME_MIN: Micros = seconds(5)
/**
 * Jobs are rare if their sample takes longer than this. Rare built-in jobs are compressed toward this time, because
 * they do not affect each other. The jobs of a file never are.
 */
const SPARSE_RUN_TIME: Micros = seconds(500)
/** A sample is not made longer than a year. */
const RUN_TIME_MAX: Micros = seconds(365 * 86_400)
/** A round, in which a changing lag takes all its values, is sped up if it outlasts both this time and the jobs. */
const ROUND_TIME_MAX: Micros = seconds(3_600)
/** With a changing lag or stalls, this time takes the place of RUN_TIME_MIN. */
export const CHANGING_LAG_TIME: Micros = seconds(50)
const STALLS_IN_RUN = 2
/** The time between simulated stalls is not a round number, so that evenly spaced jobs hit every phase of a stall. */
const BETWEEN_STALLS: Micros = micros(7_309_000)
/**
 * A run's duration has this margin, because jobs arrive at random. 100 jobs hardly ever need 1.5 times their mean time.
 */
const SPARE_TIME = 1.5
/** This pattern finds a `num_uses`, `token_num_uses` or `secret_id_num_uses` above 0 in JSON. */
const USE_LIMIT = /num_uses":"?[1-9]/

const isChanging = (model: LagModel): boolean => model.kind === 'sampled' && model.distribution.dist !== 'constant'

export const findStalls = (plan: LagPlan): Spikes | null =>
  listLags(plan).flatMap((model) => (model.kind === 'sampled' ? (model.spikes ?? []) : []))[0] ?? null

/** Returns the time in which the lag of every link takes all its values. It is 0 if no lag changes. */
export const measureRound = (plan: LagPlan): number =>
  Math.max(
    0,
    ...listLags(plan).map((model) => {
      const stated = isChanging(model) ? statedLag(model) : null
      return stated === null ? 0 : stated.values * stated.changesEvery
    }),
  )

/** Estimates the number of jobs in a run from the clients' rates. */
const countJobs = ({ clients, duration }: Scenario): number =>
  clients.reduce((sum, client) => {
    const { arrival, flowsMax } = client
    const jobs =
      'per' in arrival
        ? ((duration ?? 0) * arrival.count) / arrival.per
        : ((duration ?? 0) / MICROS_PER_SECOND) * findJobRate(client, clients)
    return sum + Math.min(flowsMax ?? Infinity, jobs)
  }, 0)

export function checkSize(workload: Workload): string | null {
  const rate = rateOf(workload) ?? 0
  return rate > RATE_MAX
    ? `the clients start ${rate} jobs a second, but the limit is ${RATE_MAX}/s: lower the rate`
    : null
}

/** Lowers the rate of a run that has too many jobs and must keep its length. */
export function thinJobs(scenario: Scenario): Workload {
  const factor = countJobs(scenario) / RUN_JOBS_MAX
  const rate = rateOf(scenario)
  if (factor <= 1 || rate === null) return scenario
  const thin = (client: ClientLoad): ClientLoad => {
    const { arrival, flowsMax } = client
    if (!('per' in arrival)) return client
    return {
      ...client,
      arrival: { ...arrival, per: micros(Math.ceil(arrival.per * factor)) },
      flowsMax: flowsMax === null ? null : Math.ceil(flowsMax / factor),
    }
  }
  const stated = { rate, lag: scenario.lag, weight: 1 }
  return { ...scenario, clients: scenario.clients.map(thin), stated, unchanged: keepSize(scenario, 0) }
}

/** Keeps the arrivals that a sample replaces. The jobs go on for at least `time`, as those of the sample do. */
const keepSize = ({ clients, duration }: Scenario, time: number): NonNullable<Workload['unchanged']> => ({
  duration: micros(Math.max(duration ?? 0, time)),
  clients: clients.flatMap(({ name, arrival, flowsMax }) => ('per' in arrival ? [{ name, arrival, flowsMax }] : [])),
})

/**
 * Whether a scenario's duration must change to give a fair sample. A scenario with faults or steps keeps its duration,
 * because they depend on it. So does one with rare jobs or a saved token, if its data would expire or be
 * used up.
 */
export function needsFitting(scenario: Scenario): boolean {
  const { clients, faults, steps, lag, given } = scenario
  const isSteady = clients.every(({ arrival, flowsMax }) => 'count' in arrival && flowsMax === null)
  if (!isSteady || faults.length + steps.length > 0) return false
  const jobs = countJobs(scenario)
  const time = measureArrivalTime(JOBS_MIN, rateOf(scenario) ?? Infinity)
  if (jobs < JOBS_MIN && time > SPARSE_RUN_TIME && !worksAfter(scenario, SPARE_TIME * time)) return false
  const longest = SPARE_TIME * Math.max(time, CHANGING_LAG_TIME, measureRound(lag))
  const isSaved = given.requests.some(({ save }) => save.length > 0)
  if (isSaved && (USE_LIMIT.test(JSON.stringify(given)) || !worksAfter(scenario, longest))) return false
  return jobs < JOBS_MIN || jobs > RUN_JOBS_MAX || measureRound(lag) > 0 || findStalls(lag) !== null
}

/** A live cluster cannot skip idle time, so a long sample is replaced with the first minutes of the file. */
export function shortenLiveRun(scenario: Scenario): Workload {
  const fitted = fitJobs(scenario)
  if ((fitted.duration ?? 0) <= SPARE_TIME * SPARSE_RUN_TIME) return fitted
  const duration = micros(Math.min(scenario.duration ?? 0, SPARE_TIME * SPARSE_RUN_TIME))
  return { ...thinJobs({ ...scenario, duration }), unchanged: keepSize(scenario, 0) }
}

/** Returns whether jobs that start this late still work. The `given` data can expire, as a secret ID or a JWT does. */
function worksAfter(scenario: Scenario, time: number): boolean {
  const delay = (request: FlowRequest, at: number): FlowRequest =>
    at === 0 && request.after === undefined ? { ...request, pause: micros(Math.ceil(request.pause + time)) } : request
  try {
    return (
      time <= RUN_TIME_MAX &&
      dryRun(eachClient(scenario, (one) => ({ ...one, flow: one.flow.map(delay) }))).error === null
    )
  } catch (error) {
    if (error instanceof GivenError) return false
    throw error
  }
}

/** Sets a workload's duration and number of jobs so that a run samples its whole lag. */
export function fitJobs(scenario: Workload): Workload {
  const rate = rateOf(scenario)
  if (rate === null) return scenario
  const stalls = findStalls(scenario.lag)
  const timeMin = stalls !== null || measureRound(scenario.lag) > 0 ? CHANGING_LAG_TIME : RUN_TIME_MIN
  const wanted = Math.max(JOBS_MIN, countJobs(scenario), (rate * timeMin) / MICROS_PER_SECOND)
  const jobs = Math.min(RUN_JOBS_MAX, Math.ceil(wanted))
  return spreadJobs(scenario, { jobs, rate, time: measureArrivalTime(jobs, rate) })
}

const measureArrivalTime = (jobs: number, rate: number): number => Math.ceil((jobs / rate) * MICROS_PER_SECOND)

interface RunSize {
  readonly jobs: number
  /** The jobs a second that the user has stated. */
  readonly rate: number
  /** The time in which the jobs should arrive. The lag and its stalls may need a longer one. */
  readonly time: number
}

/** Spreads the jobs over a run that includes several stalls, and ends when a repeating lag has completed a cycle. */
export function spreadJobs(scenario: Workload, { jobs: jobsMin, rate, time: wanted }: RunSize): Workload {
  const stalls = findStalls(scenario.lag)
  const schedule = scheduleStalls(stalls)
  const timeMin = findShortestRun(scenario.isBuiltIn === true ? Math.min(wanted, SPARSE_RUN_TIME) : wanted, schedule)
  const lag = changeLags(scenario.lag, (model) => fitRound(model, timeMin))
  const round = measureRound(lag)
  const time = extendToWholeRounds(timeMin, round)
  const presentRate = rateOf({ clients: scenario.clients }) ?? rate
  // Jobs that arrive at random can overlap at any rate, but evenly spaced jobs overlap less at a lower rate.
  const atOwnRate = Math.round((time * presentRate) / MICROS_PER_SECOND)
  const isEven = scenario.isBuiltIn !== true && scenario.clients.some(({ arrival }) => arrival.kind === 'constant-rate')
  const keepsRate = isEven && atOwnRate <= RUN_JOBS_MAX
  const jobs = keepsRate ? atOwnRate : jobsMin
  const stretch = keepsRate ? 1 : time / measureArrivalTime(jobs, presentRate)
  const isAsStated = stretch === 1 && round === 0 && stalls === null
  return {
    ...(timeMin > SPARSE_RUN_TIME && { skipsIdleTime: 'at-once' }),
    unchanged: keepSize(scenario, wanted),
    ...scenario,
    duration: micros(Math.ceil(SPARE_TIME * time)),
    clients: scenario.clients.map((client) => fitClient(client, stretch, jobs, presentRate)),
    lag: changeLags(lag, (model) => fitStalls(model, schedule)),
    ...(isAsStated ? {} : { stated: { rate, lag: scenario.lag, weight: schedule.weight } }),
  }
}

interface StallSchedule {
  /** A simulated stall begins at this interval, which is 0 if the lag has no stalls. */
  readonly every: Micros
  /** `weight` is the ratio of the simulated interval to the stated one. */
  readonly weight: number
}

/** Moves rare stalls closer together, so that a short run has several of them. */
function scheduleStalls(stalls: Spikes | null): StallSchedule {
  if (stalls === null) return { every: micros(0), weight: 1 }
  const every = micros(Math.min(stalls.every, stalls.for + stalls.add + BETWEEN_STALLS))
  return { every, weight: every < stalls.every ? every / stalls.every : 1 }
}

const findShortestRun = (wanted: number, { every }: StallSchedule): number =>
  Math.max(wanted, (STALLS_IN_RUN + 1) * every)

const extendToWholeRounds = (time: number, round: number): number =>
  round === 0 ? time : Math.ceil(time / round) * round

function fitStalls(model: SampledLag, { every, weight }: StallSchedule): SampledLag {
  if (model.spikes === null) return model
  // The lag starts one interval ahead, because its first stall comes only then, and a run would have one too few.
  return { ...model, startsAt: every, spikes: weight < 1 ? spaceStalls(model.spikes, every) : model.spikes }
}

/** Spaces stalls evenly at a new interval. `first` is dropped, because it may exceed that interval. */
export const spaceStalls = (spikes: Spikes, every: Micros): Spikes => ({
  ...spikes,
  every,
  jitter: 0,
  first: undefined,
})

/** Multiplies the time between a client's jobs by `stretch`, and limits the client to its share of all jobs. */
function fitClient(client: ClientLoad, stretch: number, totalJobs: number, totalRate: number): ClientLoad {
  const { arrival } = client
  if (!('per' in arrival)) return client
  return {
    ...client,
    arrival: { ...arrival, per: micros(Math.round(arrival.per * stretch)) },
    flowsMax: Math.max(1, Math.round((totalJobs * (rateOf({ clients: [client] }) ?? 0)) / totalRate)),
  }
}

/**
 * Sets how long each value of a random lag must last, so that jobs also see its highest values. A lag falls by at most
 * a second per second, so it needs time to move between values that are far apart, as those in the tail are.
 *
 * `fitRound` takes the difference between the lags at the quantiles `from` and `to`. One value of a random lag covers
 * `partsOfSlice` such ranges of quantiles, so it lasts at least that many times as long as the difference.
 */
const TAIL = { from: 0.99, to: 0.995, partsOfSlice: 5 }

/** Chooses how often a lag changes. Unless the user has stated that, the aim is to cover all its values in `time`. */
function fitRound(model: SampledLag, time: number): SampledLag {
  const stated = isChanging(model) ? statedLag(model) : null
  if (stated === null) return model
  const { quantile, values } = stated
  const isChosen = model.changesEvery !== DEFAULT_CHANGES_EVERY || model.distribution.dist === 'trace'
  const forTail = (quantile(TAIL.to) - quantile(TAIL.from)) * TAIL.partsOfSlice
  const wanted = isChosen ? model.changesEvery : Math.max(time / values, forTail)
  return { ...model, changesEvery: micros(Math.ceil(Math.min(wanted, Math.max(ROUND_TIME_MAX, time) / values))) }
}
