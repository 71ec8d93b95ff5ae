/** Finds the highest lag at which all jobs work in all schedules. The package's README describes the search. */

import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { findDoubt } from './doubts.ts'
import { listInterruptions } from './interrupted-jobs.ts'
import { listLagStarts, listLagStartsOfOneJob } from './lag-starts.ts'
import { listLearnedIndexes } from './learned-index.ts'
import { applyTest, refute, type FoundLimit, type LimitSearch, type ScheduleTest } from './limit-test.ts'
import { listOutagesAtLagStart, listOutagesAtRequests } from './outages.ts'
import { avoidOverlaps, conflictsWithItself, createPlainTest } from './overlaps.ts'
import { testWritePeaks } from './own-jobs.ts'
import { listSlowerVariants } from './pauses.ts'
import { fixDelays } from './schedule.ts'
import { chooseLag, splitLimits, type IsEnough, type LagLimit } from './search-lags.ts'
import { mayOutliveToken } from './short-tokens.ts'
import { listSlowJobs } from './slow-jobs.ts'
import { turnRequestsIntoFaults } from '../workloads/fault-requests.ts'
import { applyStepDown, strandsClients } from '../workloads/kept-connections.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import { getUnchanged, type Workload } from '../workloads/workload.ts'

/** The limit of a workload with more schedules than this is unknown. */
export const SCHEDULES_MAX = 5_000
/** An upper bound of a limit comes from at most this many schedules. */
const SCREENED_MAX = 200

export async function findLagLimit(workload: Workload, search: LimitSearch): Promise<FoundLimit> {
  const [scenario, ...slower] = prepareSearch(workload)
  let found: FoundLimit = { limit: 'any' }
  for (const one of [scenario, ...slower]) found = await applySchedules(one, found, search)
  // Outages and logins in a secondary would fail the jobs even if no connection stayed on a former active node.
  const needsStandby = ![undefined, 'outage', 'secondary-login'].includes(found.weakness)
  if (needsStandby && strandsClients(workload)) found = { ...found, weakness: 'step-down' }
  const doubt = found.doubt ?? (await findDoubt(scenario, found.limit, search))
  return doubt === null ? testWritePeaks(workload, found) : { ...found, isLimitUnknown: true, doubt }
}

async function applySchedules(scenario: Workload, start: FoundLimit, search: LimitSearch): Promise<FoundLimit> {
  const conflicts = await Promise.all(scenario.clients.map((client) => conflictsWithItself(scenario, client, search)))
  const conflicting = scenario.clients.filter((_, at) => conflicts[at])
  const tests: ScheduleTest[] = []
  for (const test of listTests(scenario, conflicting, search)) if (tests.push(test) > SCHEDULES_MAX) break
  const isTooLong = tests.length > SCHEDULES_MAX
  let found = start
  for (const test of isTooLong ? tests.slice(0, SCREENED_MAX) : tests)
    if (test.isHypothetical !== true) found = await applyTest(found, test, search)
  if (isTooLong) return { ...found, isLimitUnknown: true, doubt: 'too-many-schedules' }
  for (const client of conflicting) found = await avoidOverlaps(scenario, client, found, search)
  for (const test of tests)
    if (test.isHypothetical === true && found.doubt === undefined) found = await applyTest(found, test, search)
  return found
}

/** Returns a rough upper bound of `findLagLimit`, by testing each job alone at the lowest limit that is enough. */
export async function findLimitOfOneJob(
  workload: Workload,
  search: LimitSearch,
  isEnough: IsEnough,
): Promise<LagLimit> {
  const scenario = loseIndexes(prepareSearch(workload)[0])
  const [tooLow, enough] = splitLimits(isEnough)
  let tested = 0
  for (const client of scenario.clients)
    for (const test of listLagStartsOfOneJob(scenario, client)) {
      if ((tested += 1) > SCREENED_MAX) return 'any'
      if ((await refute(test, chooseLag(enough), search)) !== null) return tooLow
    }
  return 'any'
}

const PREPARED = new WeakMap<Workload, ReturnType<typeof fixDelays>>()

/** The jobs must also work after a step-down, which can leave clients connected to a standby. */
function prepareSearch(workload: Workload): ReturnType<typeof fixDelays> {
  const prepared = PREPARED.get(workload) ?? fixDelays(applyStepDown(turnRequestsIntoFaults(getUnchanged(workload))))
  PREPARED.set(workload, prepared)
  return prepared
}

/** The outages come last, so that they are blamed only for a limit that lag alone does not reach. */
function* listTests(
  workload: Scenario,
  conflicting: readonly ClientLoad[],
  search: LimitSearch,
): Generator<ScheduleTest> {
  const outages: ScheduleTest[] = []
  const quickest = Array.from(new Set([loseIndexes(workload), workload]), (one) => ({
    scenario: one,
    clients: one.clients,
  }))
  for (const { scenario, clients } of [...quickest, ...listSlowerVariants(workload)])
    for (const client of clients) {
      const isMain = scenario === workload
      const hasOutages = isMain && client.routing.kind !== 'active-only'
      for (const tests of [listLagStarts(scenario, client), isMain ? listInterruptions(scenario, client, search) : []])
        for (const test of tests) {
          yield test
          if (hasOutages) outages.push(...listOutagesAtLagStart(scenario, test))
        }
      const learned = isMain ? listLearnedIndexes(scenario, client, search) : []
      yield* learned
      const isConflicting = conflicting.includes(client)
      for (const base of [createPlainTest(scenario, client, isConflicting ? 2 : 1), ...learned]) {
        if (isConflicting || mayOutliveToken(scenario, client)) yield* listSlowJobs(scenario, client, base)
        if (hasOutages) outages.push(...listOutagesAtRequests(scenario, client, base))
      }
    }
  yield* outages
}

/**
 * Models the worst case for an OpenBao Go client that several jobs share. That client keeps the last index it saw from
 * any job, so it may send an old index that every node already has.
 */
function loseIndexes(scenario: Scenario): Scenario {
  const isShared = ({ mitigation }: ClientLoad): boolean => mitigation === 'bao-strong-shared'
  const lose = (client: ClientLoad): ClientLoad => ({
    ...client,
    mitigation: 'go',
    flow: client.flow.map((request) => ({ ...request, inconsistent: ['fail'] })),
  })
  return scenario.clients.some(isShared) ? eachClient(scenario, (one) => (isShared(one) ? lose(one) : one)) : scenario
}
