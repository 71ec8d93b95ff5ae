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
import { hasOwnPolicy, statesRetry, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'

const isBalanced = (client: ClientLoad): boolean =>
  (canSwitchNodes(client) || client.routing.kind === 'sticky') && client.flow.some(({ node }) => node === null)

/**
 * Returns whether a client has random waits, between its retries or from a list of pauses. Such a client can pass by
 * luck even if its requests go to fixed nodes.
 */
const drawsWaits = ({ mitigation, retry, flow }: ClientLoad): boolean =>
  mitigation !== 'none' || statesRetry(retry) || flow.some((one) => hasOwnPolicy(one) || one.longerPauses !== undefined)

/** Returns whether luck can decide if a job of the file reaches a lagging node, or retries for longer than the lag. */
export function hasUnluckyJobs(scenario: Scenario): boolean {
  const { clients, topology, expect } = scenario
  const hasSecondary = topology.length > 1
  if (expect.isOnlyInvariants === true || (listStandbys(scenario).length === 0 && !hasSecondary)) return false
  return clients.some(
    (client) => isBalanced(client) || (drawsWaits(client) && (hasSecondary || !followsActiveNode(client))),
  )
}

/**
 * Forces a client's requests onto `route` instead of the load balancer's choice. `standby` is the number of the standby
 * to use.
 */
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
 * Lists the routes to try for a client. Some begin on the standby, leave it for a write, and return to it for one later
 * request. These routes are needed because a 412 for an earlier write can hide a stale read: the retry waits until the
 * standby has both writes.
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

/**
 * Lists one standby of each kind. Standbys are of the same kind if they have the same lag, and no request names them.
 */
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
  // Even if no route can be chosen, one run is needed to try the shortest waits.
  return distinct.length > 0 && scenario.clients.some(isBalanced) ? distinct : [1]
}
