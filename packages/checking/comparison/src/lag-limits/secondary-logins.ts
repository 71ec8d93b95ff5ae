/**
 * Tests a lag limit with a user's first logins in a secondary cluster. The primary stores the user's entity, and only
 * the login that created it waits for it to be replicated (docs/vault/replication.md#secondary-logins). Until the
 * entity arrives, even the secondary's active node refuses the user's tokens.
 */

import { clusterOf, micros, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { lagBetweenClusters } from './hostile-lags.ts'
import { JOBS_TOGETHER, listFirstLogins, planJobs } from './jobs-together.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { followRoute, ON_ACTIVE, ON_STANDBY, type Route } from './routes.ts'
import { changeLags } from '../workloads/workload.ts'
import { APART, listPrepared, putOffStart, separate } from './worst-case-jobs.ts'

function findCluster({ cluster, routing }: ClientLoad, request: FlowRequest): string {
  const node = request.node ?? (routing.kind === 'node' ? routing.node : null)
  return node === null ? (request.cluster ?? cluster) : clusterOf(node)
}

/** Lists the clients that log in to a secondary as a user who has not logged in during `given`. */
export function listNewInSecondary(scenario: Scenario): readonly ClientLoad[] {
  const [primary, ...secondaries] = scenario.topology
  if (secondaries.length === 0) return []
  return scenario.clients.filter((client) =>
    listFirstLogins(scenario, client).some((login) => findCluster(client, login) !== primary.name),
  )
}

/**
 * Returns a test of first logins in a secondary, if the scenario has any. A failure counts only if the same jobs
 * succeed at the same lag after their users have logged in once.
 */
export function listSecondaryLogins(scenario: Scenario): readonly LimitTest[] {
  const newcomers = listNewInSecondary(scenario)
  if (newcomers.length === 0) return []
  const clients = listLinkedClients(scenario, newcomers)
  const plan = (lag: Micros): Scenario => ({
    ...planJobs(scenario, clients.map(arriveTogether), chooseRoute, JOBS_TOGETHER, lag),
    lag: lagBetweenClusters(scenario, lag),
  })
  const control = (lag: Micros): Scenario => {
    const planned = plan(lag)
    const begins = micros(dryRun(scenario).time + APART)
    const prepared = listPrepared(scenario)
    const earlier = clients.map((client) => {
      const isPrepared = prepared.has(findFirstWriter(client, clients).name)
      return separate(followRoute(scenario, client, chooseRoute(client)), 0, isPrepared)
    })
    const spikes = { every: begins, for: begins, add: lag, jitter: 0 }
    const { default: inCluster, links } = lagBetweenClusters(scenario, micros(0))
    return {
      ...planned,
      clients: [...earlier, ...planned.clients.map((client) => putOffStart(client, begins))],
      lag: { ...changeLags({ default: inCluster, links }, (model) => ({ ...model, spikes })), default: inCluster },
    }
  }
  return [{ weakness: 'secondary-login', plan, control }]
}

/** Only the link between the clusters lags, so the node within a cluster makes no difference. */
const chooseRoute = ({ routing }: ClientLoad): Route => (routing.kind === 'node' ? ON_STANDBY : ON_ACTIVE)

/** Starts two jobs at the same moment if the client has random arrivals, because chance can do the same. */
const arriveTogether = (client: ClientLoad): ClientLoad =>
  client.arrival.kind === 'poisson' ? { ...client, arrival: { ...client.arrival, burst: 2 } } : client
