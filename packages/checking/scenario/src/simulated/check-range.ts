/**
 * Repeats a passing run at constant lags from all over its range, and judges the thresholds that a single job can
 * violate.
 *
 * Invariant: a trial that is stopped early is the beginning of the whole run at its lags, and no later job can undo the
 * violation of such a threshold. `run` with the trial's lags and seed therefore shows the same violation.
 */

import { micros } from '@fourtwelve/protocol'
import type { BootstrapCache } from '@fourtwelve/simulation'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { isAbsolute, isWithinLimit, type Threshold } from '../model/metric-expression.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { getWrittenName } from '../model/situation.ts'
import { applyTrial, listLagTrials, type LagTrial } from '../run/lag-trials.ts'
import type { RangeCheck, RangeFailure } from '../run/range-check.ts'
import { startRun } from './start-run.ts'

/**
 * The trial with the highest lag, and all other trials together, may simulate these multiples of the first run's
 * events. Trials record no history and check no invariant, so the whole command takes about twice as long. The limits
 * are not times, so that every machine gets the same verdict.
 */
const EVENTS_FACTORS = { highest: 1.5, others: 0.3 }
/** Each limit has this many further events, which cost a small scenario less time than the start of the process. */
const SPARE_EVENTS = 3_000
/** A scenario with few jobs gets further seeds, because none of its jobs may take the route that fails. */
const JOBS_MIN = 100
const SEEDS_MAX = 20

/** `firstEvents` is the number of events of the first run, and `open` what that run has left unchecked. */
export function checkRange(scenario: Scenario, firstEvents: number, open: RangeCheck): RangeCheck {
  const thresholds = open.unchecked.filter(isAbsolute)
  if (thresholds.length === 0) return open
  const subject: Subject = { scenario, thresholds, bootstrapCache: new Map() }
  const [highest, ...others] = listLagTrials(scenario)
  const first = simulateTrial(subject, highest, EVENTS_FACTORS.highest * firstEvents + SPARE_EVENTS)
  if (first.failure !== null) return { ...open, failure: first.failure }
  if (!first.isComplete) return open
  const seeds = Math.min(SEEDS_MAX, Math.ceil(JOBS_MIN / Math.max(1, first.jobs)))
  const reseeded = Array.from({ length: seeds - 1 }, (_, nth) => ({
    ...highest,
    seed: (scenario.seed % (Number.MAX_SAFE_INTEGER - SEEDS_MAX)) + nth + 1,
  }))
  const rest = [...others, ...reseeded]
  let left = EVENTS_FACTORS.others * firstEvents + SPARE_EVENTS
  for (const [at, trial] of rest.entries()) {
    const { failure, events } = simulateTrial(subject, trial, left / (rest.length - at))
    left -= events
    if (failure !== null) return { ...open, failure }
  }
  return {
    ...open,
    unchecked: open.unchecked.filter((threshold) => !thresholds.includes(threshold)),
    checkedUpTo: micros(Math.max(...highest.links.values())),
  }
}

interface Subject {
  readonly scenario: Scenario
  readonly thresholds: readonly Threshold[]
  readonly bootstrapCache: BootstrapCache
}

interface TrialResult {
  readonly failure: RangeFailure | null
  /** Whether the run has reached its end, and needed nothing that is not simulated. */
  readonly isComplete: boolean
  readonly events: number
  readonly jobs: number
}

function simulateTrial(
  { scenario, thresholds, bootstrapCache }: Subject,
  trial: LagTrial,
  events: number,
): TrialResult {
  const wrongJobs = new Map<string, RangeFailure['job']>()
  const onJob = ({ client, outcome }: FinishedJob): void => {
    if (outcome !== 'right' && !wrongJobs.has(client)) wrongJobs.set(client, { client, outcome })
  }
  const started = startRun(
    { ...applyTrial(scenario, trial), crypto: 'fake' },
    { onJob, isLean: true, bootstrapCache, realCrypto: null },
  )
  const { measurements, hasEnded } = started.runAtMost(events)
  const isSimulated = measurements.unsupported().length === 0
  // Each client is judged by itself, because the figures of the whole run include the requests of steps.
  const violates = (client: ClientLoad, { metric, aggregate, comparator, limit }: Threshold): boolean =>
    [null, getWrittenName(client)].includes(metric.client) &&
    !isWithinLimit(measurements.value({ name: metric.name, client: client.name }, aggregate), comparator, limit)
  const missed = thresholds.filter((threshold) => scenario.clients.some((client) => violates(client, threshold)))
  const [job = null] = scenario.clients.flatMap((client) =>
    missed.some((threshold) => violates(client, threshold)) ? (wrongJobs.get(client.name) ?? []) : [],
  )
  return {
    failure: isSimulated && missed.length > 0 ? { trial, thresholds: missed, job } : null,
    isComplete: isSimulated && hasEnded,
    events: started.simulation.events(),
    jobs: measurements.counts().jobs,
  }
}
