/** Lists the ways in which a load balancer can divide a job's requests between the active node and a standby. */

import { clusterOf, nodeId, type ClusterName, type NodeId } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'

/** A route maps the index of a request to the number of a node in its cluster, or to null for the active node. */
export type Route = (at: number) => number | null

export const moveToStandby =
  (from: number, until: number = Infinity): Route =>
  (at) =>
    at >= from && at < until ? 1 : null

export const ON_ACTIVE: Route = () => null
export const ON_STANDBY: Route = moveToStandby(0)

export const canSwitchNodes = ({ routing }: ClientLoad): boolean =>
  routing.kind === 'random' || routing.kind === 'round-robin'

export const followsActiveNode = ({ routing, flow }: ClientLoad): boolean =>
  routing.kind === 'active-only' && flow.every(({ node }) => node === null)

/** Returns the wanted route if the client's routing allows it, and otherwise the only route that needs a test. */
export function restrictRoute(client: ClientLoad, wanted: Route): Route {
  if (canSwitchNodes(client)) return wanted
  return client.routing.kind === 'active-only' ? ON_ACTIVE : ON_STANDBY
}

export const restrictRoutes = (client: ClientLoad, wanted: readonly Route[]): readonly Route[] => [
  ...new Set(wanted.map((route) => restrictRoute(client, route))),
]

/** Returns the routes that send only one request to the standby, and those that switch nodes once. */
export const listRoutes = (client: ClientLoad): readonly Route[] =>
  restrictRoutes(
    client,
    client.flow.flatMap((_, at) => [moveToStandby(at, at + 1), moveToStandby(at), moveToStandby(0, at + 1)]),
  )

/** Returns the node that the file names for a request, or null if it names none. */
export const findNamedNode = ({ flow, routing }: ClientLoad, at: number): NodeId | null =>
  flow[at]?.node ?? (routing.kind === 'node' ? routing.node : null)

export function findCluster(client: ClientLoad, at: number): ClusterName {
  const node = findNamedNode(client, at)
  return node === null ? (client.flow[at]?.cluster ?? client.cluster) : clusterOf(node)
}

export const listStandbys = ({ topology }: Scenario): readonly number[] =>
  Array.from({ length: Math.max(...topology.map(({ standbys }) => standbys)) }, (_, at) => at + 1)

/** Returns the numbers of the standbys among `names`, which by default are the nodes that requests name. */
export const listNamedStandbys = (scenario: Scenario, names: readonly string[] = listNames(scenario)): number[] =>
  listStandbys(scenario).filter((number) => scenario.topology.some(({ name }) => names.includes(nodeId(number, name))))

const listNames = ({ clients, steps }: Scenario): readonly string[] => [
  ...clients.flatMap((client) => client.flow.flatMap((_, at) => findNamedNode(client, at) ?? [])),
  ...clients
    .flatMap(({ flow }) => flow.flatMap(({ waits = [] }) => waits))
    .flatMap((wait) => (wait.kind === 'wait-until-applied' ? wait.node.replace(/standby$/, 'n1') : [])),
  ...steps.flatMap((step) => (step.kind === 'request' ? step.node.replace(/standby$/, 'n1') : [])),
]

/** Standbys that no request names are alike, so the first of them stands for all. */
export function listDistinctStandbys(scenario: Scenario): readonly number[] {
  const named = listNamedStandbys(scenario)
  const others = listStandbys(scenario).filter((number) => !named.includes(number))
  return [...named, ...others.slice(0, 1)]
}
