/**
 * Tries to refute a lag limit with the file's own clients and steps, at their own rates. The other limit tests run at
 * most three jobs of a client, so they miss a failure that takes many, such as an exceeded quota.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { LagPlan } from '@fourtwelve/runtime-contract'
import type { ClientLoad, Scenario, Step } from '@fourtwelve/scenario'
import { lagBetweenClusters, lagEverywhere, lagOnOneStandby, raiseLag } from './hostile-lags.ts'
import type { FoundLimit } from './found-limit.ts'
import type { LimitSearch } from './limit-test.ts'
import { removeFaults } from '../measuring/dry-run.ts'
import { countOutdated, selectClients, type JobTotals } from '../measuring/results.ts'
import { limitJobs, restoreRates } from './own-rates.ts'
import { chooseLag, SEARCHED_LAG_MAX, searchBelow, type LagLimit } from './search-lags.ts'
import { applyStepDown } from '../workloads/kept-connections.ts'
import type { Workload } from '../workloads/workload.ts'
import { losesVersion } from './write-peaks.ts'

/** One way to run the file's jobs at a lag. */
interface Trial {
  readonly jobs: Scenario
  readonly planLag: (lag: Micros) => LagPlan
}

type Check = (lag: Micros) => Promise<boolean>

/** Returns `found` itself if the jobs work at its limit, and otherwise the lower limit at which they work. */
export async function testOwnJobs(workload: Workload, found: FoundLimit, search: LimitSearch): Promise<FoundLimit> {
  const checks = listTrials(workload).map((trial) => createCheck(trial, search))
  const limit = await lowerUntilAllHold(found.limit, checks)
  return limit === found.limit ? found : { ...found, limit, weakness: 'own-jobs' }
}

/** Lowers a limit at which a peak of writes can remove the version that a job reads. */
export async function testWritePeaks(workload: Workload, found: FoundLimit): Promise<FoundLimit> {
  const jobs = restoreRates(applyStepDown(workload))
  const trial = { jobs: { ...jobs, clients: jobs.clients.map(chooseUnluckyRoutes) }, planLag: lagEverywhere }
  const holdsAt: Check = (lag) => Promise.resolve(!losesVersion(applyLag(trial, lag), lag))
  const limit = await lowerUntilAllHold(found.limit, [holdsAt])
  return limit === found.limit ? found : { ...found, limit, weakness: 'write-peak' }
}

/**
 * A lowered limit must pass all checks again, because jobs can fail at a low lag and work at a higher one. Each call
 * has a lower limit than the one before, so there is at most one call for each lag that the search tries.
 */
async function lowerUntilAllHold(limit: LagLimit, checks: readonly Check[]): Promise<LagLimit> {
  for (const holdsAt of limit === 0 ? [] : checks)
    if (!(await holdsAt(chooseLag(limit)))) return lowerUntilAllHold(await searchBelow(limit, holdsAt), checks)
  return limit
}

function listTrials(workload: Workload): readonly Trial[] {
  const jobs = limitJobs(restoreRates(applyStepDown(workload)))
  const unlucky = { ...jobs, clients: jobs.clients.map(chooseUnluckyRoutes) }
  const trials: readonly Trial[] = [
    { jobs, planLag: lagEverywhere },
    { jobs: unlucky, planLag: lagEverywhere },
    { jobs: unlucky, planLag: (lag) => lagOnOneStandby(jobs, lag) },
    ...listRiseTimes(jobs).map((time) => ({ jobs: unlucky, planLag: (lag: Micros) => raiseLag(lag, time) })),
    ...(jobs.topology.length > 1 ? [{ jobs: unlucky, planLag: (lag: Micros) => lagBetweenClusters(jobs, lag) }] : []),
  ]
  return trials.map((trial, nth) => ({ ...trial, jobs: { ...trial.jobs, seed: jobs.seed + nth } }))
}

const applyLag = ({ jobs, planLag }: Trial, lag: Micros): Scenario => ({
  ...removeFaults({ ...jobs, steps: jobs.steps.map((step) => waitOutLag(step, lag)) }),
  lag: planLag(lag),
})

/** A lag is refuted if it harms more jobs of some client than the same run without lag does. */
function createCheck(trial: Trial, { run, allowsStale }: LimitSearch): Check {
  const { jobs } = trial
  const runAt = (lag: Micros): Promise<JobTotals> => run(applyLag(trial, lag))
  const countHarmed = (totals: JobTotals, { name }: ClientLoad): number => {
    const ofClient = selectClients(totals, [name])
    return ofClient.failed + (allowsStale === true ? 0 : countOutdated(ofClient))
  }
  let withoutLag: Promise<JobTotals> | undefined
  return async (lag) => {
    const totals = await runAt(lag)
    if (jobs.clients.every((client) => countHarmed(totals, client) === 0)) return true
    const control = await (withoutLag ??= runAt(micros(0)))
    return jobs.clients.every((client) => countHarmed(totals, client) <= countHarmed(control, client))
  }
}

/** Replaces a step that waits for a standby with a wait that ends even if the standby never catches up. */
const waitOutLag = (step: Step, lag: Micros): Step =>
  step.kind === 'wait-until-applied' ? { kind: 'wait', for: micros(Math.min(lag, SEARCHED_LAG_MAX)), note: null } : step

/**
 * Sends each request to a random node, and all its retries to the same one. The nodes then share the requests as they
 * do in the file. With one route for all jobs, a single node could exceed a quota that no real node reaches.
 */
function chooseUnluckyRoutes(client: ClientLoad): ClientLoad {
  const choosesNodes = client.routing.kind === 'random' || client.routing.kind === 'round-robin'
  return choosesNodes ? { ...client, routing: { kind: 'random' }, retriesOnSameNode: true } : client
}

/**
 * Returns the times over which the lag rises: the longest time for which a client starts new jobs. If a client stops
 * after less than half of that, it would see only the lowest lags, so the shortest time gets a rise too.
 */
function listRiseTimes({ clients, duration }: Scenario): readonly number[] {
  const times = clients.map(({ arrival, flowsMax }) => {
    if ('per' in arrival) return ((flowsMax ?? Infinity) * arrival.per) / arrival.count
    return arrival.kind === 'closed' ? Infinity : 0
  })
  const longest = Math.min(duration ?? 0, Math.max(...times))
  const shortest = Math.min(...times.filter((time) => time > 0))
  return shortest < longest / 2 ? [longest, shortest] : [longest]
}
