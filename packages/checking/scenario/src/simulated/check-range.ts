/**
 * Repeats a passing run at constant lags from all over its range, and judges the thresholds that a single job can
 * violate, including the implied one. A trial that misses a limit on all jobs together only raises a doubt.
 *
 * Invariants:
 * - A trial counts as passed only if its jobs have ended.
 * - A failure comes from a trial with all jobs, or from its beginning, and no later job can undo the violation of such
 *   a threshold. `run` with the trial's lags and seed therefore shows the same violation.
 */

import { micros, sum } from '@fourtwelve/protocol'
import type { BootstrapCache } from '@fourtwelve/simulation'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { IMPLIED_THRESHOLD, listUncountedJobs } from '../evaluate/wrong-jobs.ts'
import type { Scenario } from '../model/scenario.ts'
import { applyTrial, isRange, listLagTrials, listVaryingLags, type LagTrial } from '../run/lag-trials.ts'
import { findMissedJobLimit, listMissedByJobs, type RangeCheck, type RangeFailure } from '../run/range-check.ts'
import { startRun, type OnProgress } from './start-run.ts'

/**
 * One trial may simulate `factor` times the first run's events, and `spare` more. The limits are not times, so that
 * every machine gets the same verdict.
 */
const TRIAL_EVENTS_MAX = { factor: 6, spare: 200_000 }
/** The trials after the first are planned for this many events in all, which about doubles the time of a run. */
const PLANNED_EVENTS = { factor: 0.7, spare: 20_000 }
/** The trials after the first share at least this part of each client's jobs. */
const JOBS_SHARE = 0.3
/** A trial after the first gives each client at least this many jobs, so that they take several routes. */
const CLIENT_JOBS_MIN = 4
/** A scenario with fewer jobs than this gets further seeds, because all its jobs may miss the route that fails. */
const JOBS_MIN = 100
const SEEDS_MAX = 20
/** The further seeds run as many of their jobs as are expected to need this share of the remaining events. */
const PLANNED_SHARE = 0.6
/** A few jobs can miss a share by chance, so up to this many trials with a doubt are repeated with all their jobs. */
const CONFIRMATIONS_MAX = 3

/** `firstEvents` is the number of events of the first run, and `open` is what that run has left open. */
export function checkRange(
  scenario: Scenario,
  firstEvents: number,
  open: RangeCheck,
  onProgress?: OnProgress,
): RangeCheck {
  const subject: Subject = { scenario, bootstrapCache: new Map(), onProgress }
  const [highest, ...others] = listLagTrials(scenario)
  const eventsMax = TRIAL_EVENTS_MAX.factor * firstEvents + TRIAL_EVENTS_MAX.spare
  const first = simulateTrial(subject, highest, eventsMax)
  if (first.failure !== null) return { ...open, failure: first.failure }
  let { doubt } = first
  if (!first.isComplete) return { ...open, doubt }
  const seeds = Math.min(SEEDS_MAX, Math.ceil(JOBS_MIN / Math.max(1, sum([...first.jobs.values()]))))
  const reseeded = Array.from({ length: seeds - 1 }, (_, nth) => ({
    ...highest,
    seed: (scenario.seed % (Number.MAX_SAFE_INTEGER - SEEDS_MAX)) + nth + 1,
  }))
  const rest = [...others, ...reseeded]
  let left = PLANNED_EVENTS.factor * firstEvents + PLANNED_EVENTS.spare
  let confirmations = 0
  let hasJudgedAll = true
  for (const [at, trial] of rest.entries()) {
    const affordable = at < others.length ? 0 : (PLANNED_SHARE * left) / (first.events * (rest.length - at))
    const jobsMax = limitJobs(first.jobs, Math.max(affordable, JOBS_SHARE / rest.length))
    const share = Math.min(1, ...[...first.jobs].map(([client, jobs]) => (jobsMax.get(client) ?? jobs) / jobs))
    const {
      failure,
      isComplete,
      events,
      doubt: suspected,
    } = simulateTrial(subject, trial, left + eventsMax, jobsMax, share)
    if (failure !== null) return { ...open, doubt, failure: simulateTrial(subject, trial, eventsMax).failure }
    if (doubt === null && suspected !== null) {
      const whole = ++confirmations > CONFIRMATIONS_MAX ? null : simulateTrial(subject, trial, eventsMax)
      if (whole?.failure != null) return { ...open, failure: whole.failure }
      doubt = whole?.doubt ?? null
      hasJudgedAll &&= whole?.isComplete === true
    }
    if (!isComplete) return { ...open, doubt }
    left -= events
  }
  // The trials leave out the tails of a distribution, which can decide a share or a percentile.
  const hasMetLimits = hasJudgedAll && doubt === null && listVaryingLags(scenario).every(({ model }) => isRange(model))
  return { ...open, doubt, hasMetLimits, checkedUpTo: micros(Math.max(...highest.links.values())) }
}

function limitJobs(jobsByClient: ReadonlyMap<string, number>, share: number): ReadonlyMap<string, number> {
  const limit = (jobs: number): number => Math.min(jobs, Math.max(CLIENT_JOBS_MIN, Math.ceil(jobs * share)))
  return new Map([...jobsByClient].map(([client, jobs]) => [client, limit(jobs)]))
}

interface Subject {
  readonly scenario: Scenario
  readonly bootstrapCache: BootstrapCache
  readonly onProgress: OnProgress | undefined
}

interface TrialResult {
  readonly failure: RangeFailure | null
  readonly doubt: RangeCheck['doubt']
  /** A trial is complete if its jobs have ended, and needed nothing that is not simulated. */
  readonly isComplete: boolean
  readonly events: number
  /** `jobs` counts the jobs that each client has ended. */
  readonly jobs: ReadonlyMap<string, number>
}

/** With `jobsMax`, each client runs only its first jobs, and the trial stops when they have ended. */
function simulateTrial(
  { scenario, bootstrapCache, onProgress }: Subject,
  trial: LagTrial,
  events: number,
  jobsMax?: ReadonlyMap<string, number>,
  shareOfJobs: number = 1,
): TrialResult {
  const jobs = new Map<string, number>()
  let hasAllJobs = false
  const wrongJobs = new Map<string, RangeFailure['job']>()
  const onJob = ({ client, outcome }: FinishedJob): void => {
    if (outcome !== 'right' && !wrongJobs.has(client)) wrongJobs.set(client, { client, outcome })
    jobs.set(client, (jobs.get(client) ?? 0) + 1)
    hasAllJobs = jobsMax !== undefined && [...jobsMax].every(([name, max]) => (jobs.get(name) ?? 0) >= max)
  }
  const clients = scenario.clients.map((client) => ({
    ...client,
    flowsMax: jobsMax?.get(client.name) ?? client.flowsMax,
  }))
  const started = startRun(
    { ...applyTrial(scenario, trial), clients, crypto: 'fake' },
    { onJob, onProgress, isLean: true, bootstrapCache, realCrypto: null },
  )
  const { measurements, run } = started.runAtMost(events, () => hasAllJobs)
  const isSimulated = measurements.unsupported().length === 0
  const violating = scenario.clients.filter((client) => listMissedByJobs(scenario, client, measurements).length > 0)
  const missed = violating.flatMap((client) => listMissedByJobs(scenario, client, measurements))
  const uncounted = listUncountedJobs(scenario, measurements)
  const [job = null] = [...violating.flatMap(({ name }) => wrongJobs.get(name) ?? []), ...uncounted]
  const cause = job?.outcome === 'failed' ? measurements.causes.findMostCommon([job.client]) : null
  const texts = [...new Set(missed.map(({ text }) => text)), ...(uncounted.length === 0 ? [] : [IMPLIED_THRESHOLD])]
  const isComplete = isSimulated && (run !== null || hasAllJobs)
  const threshold = isComplete ? findMissedJobLimit(scenario, measurements, shareOfJobs) : undefined
  return {
    doubt: threshold === undefined ? null : { trial, threshold },
    failure: isSimulated && texts.length > 0 ? { trial, thresholds: texts, job, cause } : null,
    isComplete,
    events: started.simulation.events(),
    jobs,
  }
}
