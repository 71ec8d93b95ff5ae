/** Lists the routes that a load balancer can give a job, and forces them on a client. */

import {
  canSwitchNodes,
  findCluster,
  followsActiveNode,
  listNamedStandbys,
  listRoutes,
  listStandbys,
  ON_ACTIVE,
  type Route,
} from '@fourtwelve/comparison'
import { isReadMethod, linkId, nodeId } from '@fourtwelve/protocol'
import { lagOfLink } from '@fourtwelve/runtime-contract'
import { statesRetry, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'

const isBalanced = (client: ClientLoad): boolean =>
  (canSwitchNodes(client) || client.routing.kind === 'sticky') && client.flow.some(({ node }) => node === null)

/** A client that names its nodes can still be lucky with the waits between its retries, or with a list of pauses. */
const drawsWaits = ({ mitigation, retry, flow }: ClientLoad): boolean =>
  mitigation !== 'none' || statesRetry(retry) || flow.some(({ longerPauses }) => longerPauses !== undefined)

/** Returns whether luck can decide if a job of the file meets a lagging node, or outlasts the lag. */
export function hasUnluckyJobs(scenario: Scenario): boolean {
  const { clients, topology, expect } = scenario
  const hasSecondary = topology.length > 1
  if (expect.isOnlyInvariants === true || (listStandbys(scenario).length === 0 && !hasSecondary)) return false
  return clients.some(
    (client) => isBalanced(client) || (drawsWaits(client) && (hasSecondary || !followsActiveNode(client))),
  )
}

/** Sends the requests that the load balancer would route along `route`, on which `standby` stands for the standbys. */
export function routeClient({ topology }: Scenario, client: ClientLoad, route: Route, standby: number): ClientLoad {
  if (!isBalanced(client)) return client
  const flow = client.flow.map((request, at) => {
    const { name, standbys } = topology.find((one) => one.name === findCluster(client, at)) ?? topology[0]
    const isOnStandby = request.node === null && route(at) !== null && standbys > 0
    return isOnStandby ? { ...request, node: nodeId(Math.min(standby, standbys), name) } : request
  })
  return { ...client, routing: { kind: 'active-only' }, flow }
}

/**
 * A 412 for an earlier write can hide a stale read, because the retry outlasts both. The further routes therefore begin
 * on the standby, which gets it up to date, leave it for a write, and return to it for one later request.
 */
export function listAllRoutes(client: ClientLoad): readonly Route[] {
  if (!isBalanced(client)) return [ON_ACTIVE]
  const mayWrite = ({ method, save }: FlowRequest): boolean => !isReadMethod(method) || save.length > 0
  const writes = canSwitchNodes(client)
    ? client.flow.flatMap((request, at) => (at > 0 && mayWrite(request) ? at : []))
    : []
  const returning = writes.flatMap((write) =>
    [...client.flow.keys()].slice(write + 1).map(
      (last): Route =>
        (at) =>
          at < write || at === last ? 1 : null,
    ),
  )
  const listNodes = (route: Route): string => client.flow.map(({ node }, at) => node ?? route(at)).join()
  return [...new Map([...listRoutes(client), ...returning].map((route) => [listNodes(route), route])).values()]
}

/** Standbys are alike if they have the same lag, and no request names them. The first stands for all such standbys. */
export function listDistinctStandbys(scenario: Scenario): readonly number[] {
  const named = listNamedStandbys(scenario)
  const describe = (number: number): string =>
    JSON.stringify([
      named.includes(number) && number,
      scenario.topology.map(({ name, standbys }) =>
        lagOfLink(scenario.lag, linkId(nodeId(0, name), nodeId(Math.min(number, standbys), name))),
      ),
    ])
  const kinds = listStandbys(scenario).map(describe)
  const distinct = listStandbys(scenario).filter((_, at) => kinds.indexOf(kinds[at] ?? '') === at)
  // Without a choice of standbys, the jobs still need one run for their waits.
  return distinct.length > 0 && scenario.clients.some(isBalanced) ? distinct : [1]
}
