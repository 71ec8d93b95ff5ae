/** Tests a lag limit with a job that waits for standbys so long, in total, that its token expires. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { clusterOf, linkId, micros, milliseconds, nodeId, type Micros } from '@fourtwelve/protocol'
import { constantLag, quantileOf } from '@fourtwelve/runtime-contract'
import { withRetry, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { findRenewedTtl, mayOutliveToken } from './jobs-together.ts'
import { withConstantLag, type LimitTest } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import { mayOverlap } from './one-job.ts'
import { OTHER_WRITE } from './other-write.ts'
import { followRoute, listRoutesToStandby, ON_ACTIVE, ON_STANDBY, restrictRoutes, type Route } from './routes.ts'
import { APART } from './worst-case-jobs.ts'

/** The time that another job's write gets to reach the log before the job's next request. */
const HEAD_START: Micros = milliseconds(5)
/** The test of added waits allows for network delays up to this quantile. */
const SLOW_NETWORK = 0.99

/** Returns tests in which a job on a standby waits as long between its retries as its client allows. */
export function listLongWaits(scenario: Scenario, client: ClientLoad): readonly LimitTest[] {
  if (!mayOutliveToken(scenario, client)) return []
  const routes = listRoutesToStandby(scenario, client)
  return listSlowestRetries(client).flatMap((retry) => {
    const plan = (route: Route, lag: Micros): Scenario => {
      const clients = listLinkedClients(scenario, [client]).map((one) =>
        one === client ? { ...followRoute(scenario, one, route), retry } : followRoute(scenario, one, ON_ACTIVE),
      )
      return withConstantLag({ ...removeFaults(scenario), clients, duration: APART }, lag)
    }
    return routes.map((route): LimitTest => ({
      weakness: 'timing',
      hiddenAbove: findRenewedTtl(scenario, client),
      plan: (lag) => plan(route, lag),
      control: () => plan(ON_ACTIVE, micros(0)),
    }))
  })
}

/**
 * Returns tests in which a job waits twice. The first standby delays its response to a write until it has caught up.
 * The next request reaches a standby that is further behind, so the job must retry.
 */
export function listAddedWaits(scenario: Scenario, client: ClientLoad): readonly LimitTest[] {
  const canSwitch = restrictRoutes(client, []).length === 0
  const hasTwoStandbys = scenario.topology.some(({ name, standbys }) => name === client.cluster && standbys > 1)
  if (!canSwitch || !hasTwoStandbys || !mayOutliveToken(scenario, client)) return []
  const steps = dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []
  const followsWrite = (at: number): boolean => at > 0 && steps[at - 1]?.kind !== 'read'
  const [active, ahead, behind] = [nodeId(0, client.cluster), nodeId(1, client.cluster), nodeId(2, client.cluster)]
  const plan = (job: ClientLoad, lag: Micros, lead: number): Scenario => ({
    ...removeFaults(scenario),
    duration: APART,
    lag: {
      default: constantLag(lag),
      links: [{ link: linkId(active, ahead), lag: constantLag(micros(Math.max(0, lag - lead))) }],
    },
    clients: listLinkedClients(scenario, [client]).flatMap((one) => {
      if (one !== client) return [followRoute(scenario, one, ON_ACTIVE)]
      return mayOverlap(scenario.clients) ? addOtherWrites(job) : [job]
    }),
  })
  const pinned = followRoute(scenario, client, ON_STANDBY)
  const retries = [pinned.retry, ...listSlowestRetries(client)]
  return client.flow.flatMap(({ pause }, switchesAt): readonly LimitTest[] => {
    if (!followsWrite(switchesAt)) return []
    const flow = pinned.flow.map((request, at) => {
      const isFree = request.node === ahead && client.flow[at]?.node === null
      return isFree && (at === switchesAt || steps[at]?.kind === 'read') ? { ...request, node: behind } : request
    })
    // The second standby must still lack the write when the next request arrives.
    const lead = pause + 2 * (HEAD_START + Math.ceil(quantileOf(scenario.network.client)(SLOW_NETWORK)))
    return retries.map((retry) => ({
      weakness: 'timing',
      hiddenAbove: findRenewedTtl(scenario, client),
      plan: (lag) => plan({ ...pinned, flow, retry }, lag, lead),
      control: () => plan(followRoute(scenario, client, ON_ACTIVE), micros(0), 0),
    }))
  })
}

/** Short waits use up a job's retries first, but long waits use up its token. */
function listSlowestRetries(client: ClientLoad): readonly ClientLoad['retry'][] {
  const { retry } = withRetry(CLIENT_PRESETS[client.mitigation], client.retry)
  if (retry.kind === 'none') return []
  return [retry.kind === 'linear-jitter' ? { ...client.retry, min: retry.maxWait } : client.retry]
}

/** Returns the job, and clients that write on the active node just before each of its later requests. */
function addOtherWrites(job: ClientLoad): readonly ClientLoad[] {
  const nameHandOver = (at: number): string => job.flow[at]?.handOver ?? `request ${at}`
  const flow = job.flow.map((request, at) => ({
    ...request,
    pause: micros(request.pause + HEAD_START),
    handOver: at < job.flow.length - 1 ? nameHandOver(at) : request.handOver,
  }))
  const writers = job.flow.slice(1).map(({ pause, node }, at): ClientLoad => {
    const write: FlowRequest = {
      ...OTHER_WRITE,
      pause,
      after: nameHandOver(at),
      node: nodeId(0, node === null ? job.cluster : clusterOf(node)),
    }
    const arrival = { kind: 'per-hand-over', count: 1, ahead: [] } as const
    return { ...job, name: `other write ${at}`, mitigation: 'none', arrival, flow: [write] }
  })
  return [{ ...job, flow }, ...writers]
}
