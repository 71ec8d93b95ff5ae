/**
 * Finds a user's first login, which stores an entity. For a secondary cluster, the primary stores it, and only the
 * login that created it waits for it to be replicated (docs/vault/replication.md#secondary-logins). Until the entity
 * arrives, even the secondary's active node refuses the user's tokens.
 */

import type { Micros } from '@fourtwelve/protocol'
import { findFirstWriter, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { JOBS_TOGETHER, listJobs } from './arrivals.ts'
import { listLinkedClients, listSteps } from './dependencies.ts'
import { lagBetweenClusters } from './hostile-lags.ts'
import type { ScheduleTest } from './limit-test.ts'
import { findCluster } from './routes.ts'
import type { Job, Schedule } from './schedule.ts'

/** Lists the indexes of a job's logins that `given` has not sent before. */
export function listFirstLogins(scenario: Scenario, client: ClientLoad): readonly number[] {
  const given = new Set(scenario.given.requests.map(({ path, body }) => JSON.stringify([path, body])))
  return client.flow.flatMap(({ path, body }, at) =>
    listSteps(scenario, client)[at]?.kind === 'login' && !given.has(JSON.stringify([path, body])) ? [at] : [],
  )
}

/** Lists the clients that log in to a secondary as a user who has not logged in during `given`. */
export function listNewInSecondary(scenario: Scenario): readonly ClientLoad[] {
  const [primary, ...secondaries] = scenario.topology
  if (secondaries.length === 0) return []
  return scenario.clients.filter((client) =>
    listFirstLogins(scenario, client).some((at) => findCluster(client, at) !== primary.name),
  )
}

/** Only the link between the clusters lags in this test, so the node within a cluster makes no difference. */
export function listSecondaryLogins(scenario: Scenario, client: ClientLoad): readonly ScheduleTest[] {
  const newcomers = listNewInSecondary(scenario)
  if (client !== newcomers.at(-1)) return []
  const canStartWithFirst = (job: Job): boolean =>
    job.nth === 1 && findFirstWriter(job.client, scenario.clients).arrival.kind === 'poisson'
  const schedule = (lag: Micros): Schedule => ({
    scenario,
    jobs: listJobs(scenario, listLinkedClients(scenario, newcomers), JOBS_TOGETHER, lag).map((job) =>
      canStartWithFirst(job) ? { ...job, startsAt: 0 } : job,
    ),
    planLag: () => lagBetweenClusters(scenario, lag),
  })
  return [{ weakness: 'secondary-login', schedule }]
}
