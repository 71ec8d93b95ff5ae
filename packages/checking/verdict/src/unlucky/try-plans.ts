/**
 * Repeats a passing run with the worst routes and waits that its jobs can get, and finds harm that the file forbids.
 */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'
import {
  getWrittenName,
  isUpperLimit,
  isWithinLimit,
  listJobLimits,
  listMissedByJobs,
  listUncountedJobs,
  listWrongJobs,
  type ClientLoad,
  type CountedCause,
  type FinishedJob,
  type JobGroup,
  type Measurements,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'
import { countLoadEvents, startRun, type Listeners, type OnProgress } from '@fourtwelve/scenario/simulated'
import {
  createRandomPlan,
  listCoincidentPlans,
  listExtendedPlans,
  listForcedPlans,
  sharesData,
  type Plan,
} from './plans.ts'

export interface UnluckyJobs {
  /** Whether all routes were tried. The search ends early if its budget runs out, or a feature is not simulated. */
  readonly isComplete: boolean
  readonly harm: UnluckyHarm | null
  /**
   * The limits on all jobs together, such as a p99, that jobs on the worst routes have missed. Only a longer run can
   * decide such a limit.
   */
  readonly doubts: readonly Doubt[]
}

export interface Doubt {
  readonly limit: Threshold
  /** The number of the standby on the routes that missed the limit, or null if the routes were random. */
  readonly standby: number | null
}

export interface UnluckyHarm {
  readonly job: FinishedJob
  /** The calls and replies of the job. */
  readonly records: readonly (CallRecord | ReplyRecord)[]
  /**
   * The file's thresholds that the job has violated. The list is empty if the job has only failed or read a stale
   * value.
   */
  readonly thresholds: readonly Threshold[]
  readonly cause: CountedCause | null
  /** The lags at which the job ran. */
  readonly lag: Scenario['lag']
}

/**
 * The runs with forced routes may simulate `factor` times the first run's events, and `spare` more. The limit counts
 * events instead of time, so that every machine gets the same verdict.
 */
const FORCED_EVENTS_MAX = { factor: 2, spare: 300_000 }
/**
 * The runs with random routes have this budget of events. It is small unless jobs share data, because the forced routes
 * find most other harm.
 */
const RANDOM_EVENTS_MAX = { factor: 0.1, spare: 1_000, spareIfShared: 12_000 }
/** The runs with random routes have up to `jobs` jobs of each client, and use up to `seeds` seeds. */
const RANDOM_MAX = { jobs: 200, seeds: 20 }

interface Search {
  readonly file: Scenario
  /** The measurements of the first run. If they are null, the limits on all jobs together are not checked. */
  readonly first: Measurements | null
  readonly bootstrapCache: NonNullable<Listeners['bootstrapCache']>
  readonly onProgress: OnProgress | undefined
  readonly loadEvents: number
  readonly doubts: Doubt[]
  eventsLeft: number
}

/** Runs the file's jobs on unlucky routes. If `first` is null, only the few jobs with forced routes are simulated. */
export function tryUnluckyJobs(
  file: Scenario,
  first: Measurements | null,
  firstEvents: number,
  onProgress?: OnProgress,
): UnluckyJobs {
  const search: Search = {
    file,
    first,
    bootstrapCache: new Map(),
    onProgress,
    loadEvents: countLoadEvents(file),
    doubts: [],
    eventsLeft: FORCED_EVENTS_MAX.factor * firstEvents + FORCED_EVENTS_MAX.spare,
  }
  const { doubts } = search
  const isShared = sharesData(file)
  const routed = tryPlans(listForcedPlans(file, isShared), search)
  const forced =
    routed.harm === null && routed.isComplete && isShared ? tryPlans(listCoincidentPlans(file), search) : routed
  if (forced.harm !== null || first === null) return { ...forced, doubts }
  const { factor, spare, spareIfShared } = RANDOM_EVENTS_MAX
  const jobsOfSeed = Math.min(...file.clients.map(({ name }) => Math.max(1, countJobs(first, name))))
  const firstSeed = file.seed % (Number.MAX_SAFE_INTEGER - RANDOM_MAX.seeds)
  const count = Math.min(RANDOM_MAX.seeds, Math.ceil(RANDOM_MAX.jobs / jobsOfSeed))
  const seeds = Array.from({ length: count }, (_, nth) => firstSeed + nth)
  const tryRandom = (plans: readonly Plan[]): UnluckyHarm | null => {
    search.eventsLeft = factor * firstEvents + (isShared ? spareIfShared : spare)
    return tryPlans(plans, search).harm
  }
  const harm =
    tryRandom(seeds.map((seed) => createRandomPlan(file, seed, RANDOM_MAX.jobs))) ??
    (isShared ? tryRandom(listExtendedPlans(file, first.lastJobEnd(), seeds, RANDOM_MAX.jobs)) : null)
  return { isComplete: forced.isComplete, harm, doubts }
}

type Tried = Pick<UnluckyJobs, 'harm' | 'isComplete'>

/** Runs the plans in order, until one shows harm or the budget of events is used up. */
function tryPlans(plans: Iterable<Plan>, search: Search): Tried {
  let isComplete = true
  for (const plan of plans) {
    if (search.eventsLeft <= 0) return { harm: null, isComplete: false }
    const tried = tryPlan(plan, search)
    if (tried.harm !== null) return tried
    isComplete &&= tried.isComplete
  }
  return { harm: null, isComplete }
}

const countJobs = (measurements: Measurements, client: string): number =>
  measurements.value({ name: 'jobs', client }, { kind: 'count' })

interface Simulated {
  readonly measurements: Measurements
  readonly jobs: readonly FinishedJob[]
  readonly isComplete: boolean
}

/** Simulates a plan's scenario. The run ends with its last job, instead of idling until the file's duration. */
function simulate(scenario: Scenario, search: Search, eventsMax: number, observe?: Listeners['observe']): Simulated {
  const jobs: FinishedJob[] = []
  const jobsMax = scenario.clients.reduce((all, { flowsMax }) => all + (flowsMax ?? Infinity), 0)
  const started = startRun(scenario, {
    ...(observe === undefined ? { isLean: true } : { observe }),
    onJob: (job) => void jobs.push(job),
    bootstrapCache: search.bootstrapCache,
    onProgress: search.onProgress,
    realCrypto: null,
  })
  const { measurements, run } = started.runAtMost(eventsMax, () => jobs.length >= jobsMax)
  search.eventsLeft -= started.simulation.events() + search.loadEvents
  return { measurements, jobs, isComplete: run !== null || jobs.length >= jobsMax }
}

function tryPlan(plan: Plan, search: Search): Tried {
  const { scenario, standby } = plan
  const eventsMax = search.eventsLeft
  const { measurements, jobs, isComplete } = simulate(scenario, search, eventsMax)
  if (measurements.unsupported().length > 0) return { harm: null, isComplete: false }
  const judged = plan.countsOnlyFailures === true ? jobs.filter(({ outcome }) => outcome === 'failed') : jobs
  if (judged.length === 0) return { harm: null, isComplete }
  const doubted = listDoubted(search, measurements).filter((one) => search.doubts.every(({ limit }) => limit !== one))
  const suspects = listSuspects(scenario, measurements)
  if (plan.real !== undefined && doubted.length + suspects.length > 0) return tryPlans(plan.real, search)
  if (plan.isExtended !== true) search.doubts.push(...doubted.map((limit) => ({ limit, standby })))
  if (suspects.length === 0) return { harm: null, isComplete }
  // The control (the same jobs without lag) may simulate twice as many events, so that it finishes at least the jobs
  // that the plan has finished.
  const control = simulate(plan.createControl(), search, 2 * eventsMax)
  if (plan.isExtended === true && listSuspects(scenario, control.measurements).length > 0)
    return { harm: null, isComplete }
  const confirmed = suspects.flatMap((suspect) => confirm(suspect, scenario, control.measurements) ?? [])
  const suspect = confirmed.find((one) => chooseJob(one, judged) !== undefined)
  const job = suspect && chooseJob(suspect, judged)
  if (suspect === undefined || job === undefined) return { harm: null, isComplete }
  const cause = job.outcome === 'failed' ? measurements.causes.findMostCommon([job.client]) : null
  const records = recordJob(job, (observe) => simulate(scenario, search, eventsMax, observe))
  return { harm: { job, records, thresholds: suspect.missed, cause, lag: scenario.lag }, isComplete }
}

/**
 * A suspect is a client whose jobs have failed or read stale values although the file does not allow that, or have
 * missed a threshold that a single job can violate.
 */
interface Suspect {
  readonly client: ClientLoad
  readonly uncounted: readonly JobGroup[]
  readonly missed: readonly Threshold[]
}

function listSuspects(scenario: Scenario, measurements: Measurements): readonly Suspect[] {
  const { thresholds, mustHappen } = scenario.expect
  // If a `must_happen` condition expects some failed jobs, any number of them is allowed here, because forced routes
  // raise all counts.
  const allowing = mustHappen.flatMap((one) =>
    one.limit > 0 ? { ...one, reference: '', aggregate: { kind: 'count' } as const } : [],
  )
  const all = listUncountedJobs(scenario, measurements, [...thresholds, ...allowing])
  return scenario.clients.flatMap((client) => {
    const uncounted = all.filter((group) => group.client === client.name)
    const missed = listMissedByJobs(scenario, client, measurements)
    return uncounted.length + missed.length === 0 ? [] : { client, uncounted, missed }
  })
}

/** Removes the harm that also occurs in `control`, a run of the same jobs without lag. Returns null if none remains. */
function confirm({ client, uncounted, missed }: Suspect, scenario: Scenario, control: Measurements): Suspect | null {
  const usual = listWrongJobs(scenario, control).filter((group) => group.client === client.name)
  const missedAnyway = listMissedByJobs(scenario, client, control)
  const left = {
    client,
    uncounted: uncounted.filter(
      ({ outcome, jobs }) => !usual.some((one) => one.outcome === outcome && one.jobs >= jobs),
    ),
    missed: missed.filter((one) => !missedAnyway.includes(one)),
  }
  return left.uncounted.length + left.missed.length === 0 ? null : left
}

/** Chooses the first job that has failed or read a stale value, and otherwise the slowest. */
function chooseJob({ client, uncounted }: Suspect, jobs: readonly FinishedJob[]): FinishedJob | undefined {
  const own = jobs.filter((job) => job.client === client.name)
  const isShown = ({ outcome }: FinishedJob): boolean =>
    uncounted.length === 0 ? outcome !== 'right' : uncounted.some((group) => group.outcome === outcome)
  return own.find(isShown) ?? own.toSorted((a, b) => b.ended - b.began - (a.ended - a.began))[0]
}

function recordJob(job: FinishedJob, simulateAgain: (observe: Listeners['observe']) => void): UnluckyHarm['records'] {
  const records: (CallRecord | ReplyRecord)[] = []
  const calls = new Set<number>()
  simulateAgain((record) => {
    if (record.kind === 'call' && job.operations.includes(record.op)) calls.add(record.id)
    if ((record.kind === 'call' || record.kind === 'reply') && calls.has(record.id)) records.push(record)
  })
  return records
}

/**
 * Lists the upper limits on all jobs together, such as a p99, that a client would miss if all its jobs fared like those
 * in `measurements`.
 */
const listDoubted = ({ file, first }: Search, measurements: Measurements): readonly Threshold[] =>
  listJobLimits(file)
    .filter(isUpperLimit)
    .filter(({ metric, aggregate, comparator, limit }) =>
      file.clients.some((client) => {
        const { name } = client
        const jobs = countJobs(measurements, name)
        if (first === null || jobs === 0 || ![null, getWrittenName(client)].includes(metric.client)) return false
        const scale = aggregate.kind === 'count' ? countJobs(first, name) / jobs : 1
        return !isWithinLimit(scale * measurements.value({ ...metric, client: name }, aggregate), comparator, limit)
      }),
    )
