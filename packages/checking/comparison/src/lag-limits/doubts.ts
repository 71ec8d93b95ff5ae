/** Lists the reasons for which a lag limit is unknown: jobs may fail below it in a way that no limit test settles. */

import { micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { findJobTime } from './arrivals.ts'
import { usesReplicatedValue } from './interrupted-jobs.ts'
import { listLagStartsOfOneJob } from './lag-starts.ts'
import { sharesIndex } from './learned-index.ts'
import { refute, type Doubt, type LimitSearch } from './limit-test.ts'
import { mayRetryOnStoppedNode } from './outages.ts'
import { createPlainTest } from './overlaps.ts'
import { listQuickestJobs, replaceClient } from './pauses.ts'
import { ON_STANDBY, restrictRoute } from './routes.ts'
import { planSchedule, routeFirstJob } from './schedule.ts'
import { chooseLag, SEARCHED_LAG_MAX, type LagLimit } from './search-lags.ts'
import { findRenewedTtl, findRequestTimeMax } from './short-tokens.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { hasStandbyReads } from '../mitigations/standby-reads.ts'
import { refusePreflights } from '../workloads/kv-preflight.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import { losesVersionWithoutLag } from './write-peaks.ts'

/** Returns why the limit is unknown, or null if it is known. */
export async function findDoubt(workload: Workload, limit: LagLimit, search: LimitSearch): Promise<Doubt | null> {
  if (assumesConsul(workload) && hasStandbyReads(workload)) return 'storage'
  if (limit === 0) return null
  if (await failsAfterRefusedPreflight(workload, limit, search)) return 'preflight'
  if (limit !== 'any' && workload.clients.some((client) => mayRenewTooLate(workload, client))) return 'expiry'
  if (limit !== 'any' && limit < SEARCHED_LAG_MAX && mayRetryOnStoppedNode(workload)) return 'outage'
  // If the first jobs fail without lag, they do so in every schedule, which hides the failures that lag causes.
  const isUntested = (client: ClientLoad): boolean =>
    dryRun(workload).error !== null || usesReplicatedValue(workload, client)
  for (const client of workload.clients.filter(isUntested))
    if (await isServedByStandby(workload, client, search)) return 'shared-data'
  return losesVersionWithoutLag(workload) ? 'write-peak' : null
}

const assumesConsul = ({ situation, server }: Scenario): boolean =>
  situation?.guessed?.includes('shared-storage') === true && server.switches.storage === 'consul'

/**
 * Returns whether the limit holds only if a standby answers the request for the KV version with a 412. A limit below
 * the worst lag is not tested, because its jobs fail either way.
 */
async function failsAfterRefusedPreflight(workload: Workload, limit: LagLimit, search: LimitSearch): Promise<boolean> {
  if (workload.guessesPreflight !== true || (limit !== 'any' && limit < findWorstLag(workload))) return false
  const refusing = refusePreflights(workload)
  for (const job of refusing.clients.flatMap((client) => listQuickestJobs(client)))
    for (const test of listLagStartsOfOneJob(replaceClient(refusing, job), job))
      if ((await refute(test, chooseLag(limit), search)) !== null) return true
  return false
}

/** Returns whether the writes of later jobs can keep a renewal waiting until its token has expired. */
const mayRenewTooLate = (scenario: Scenario, client: ClientLoad): boolean =>
  sharesIndex(client) &&
  (findRenewedTtl(scenario, client) ?? Infinity) < findJobTime(scenario) + findRequestTimeMax(scenario)

async function isServedByStandby(scenario: Scenario, client: ClientLoad, { run }: LimitSearch): Promise<boolean> {
  const plain = createPlainTest(scenario, client).schedule(micros(0))
  const totals = await run(planSchedule(routeFirstJob(plain, client, restrictRoute(client, ON_STANDBY)), micros(0)))
  return totals.onActive < totals.operations
}
