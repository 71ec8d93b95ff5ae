/**
 * Models load balancers that choose a node only when a connection opens, and never close the connection. When the
 * active node steps down, a client that keeps its connection then talks to a standby, although only the active node
 * passes the health check.
 */

import { PROGRAMS } from '@fourtwelve/client'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { findPlatform } from './situation.ts'
import { warnOfDroppedSetting } from './versions.ts'
import { eachClient } from './workload-changes.ts'
import { getSituation } from './workload.ts'

/**
 * Whether the load balancer leaves connections open to a former active node. A Kubernetes Service routes only new
 * connections. An NLB resets the connections of an unhealthy target, but not if it was the last healthy one. An ALB
 * chooses a node for each request, and the suggested HAProxy configuration closes the connections.
 */
function leavesConnectionsOpen(scenario: Scenario): boolean {
  const platform = findPlatform(scenario)
  return platform === 'kubernetes' || (platform === 'aws' && getSituation(scenario).balancing !== 'request')
}

/**
 * Returns whether a client may keep its connection open between jobs. Vault Agent and Vault Proxy do, and an unknown
 * program is assumed to.
 */
const mayKeepConnection = ({ program = 'other', mitigation }: ClientLoad): boolean =>
  program === 'other' || PROGRAMS[program].keepsConnection || /^(agent|proxy)-/.test(mitigation)

const isLeftBehind = (client: ClientLoad): boolean => client.routing.kind === 'active-only' && mayKeepConnection(client)

/**
 * Returns whether a client that should use only the active node can remain connected to a former active node after a
 * step-down.
 */
export const strandsClients = (scenario: Scenario): boolean =>
  leavesConnectionsOpen(scenario) && scenario.clients.some(isLeftBehind)

/**
 * Returns the scenario as it would be after a step-down. If the load balancer leaves connections open, each
 * `active-only` client that keeps its connection gets `sticky` routing, because it stays on a node that may have become
 * a standby. Otherwise the scenario is unchanged.
 */
export const applyStepDown = (scenario: Scenario): Scenario =>
  strandsClients(scenario)
    ? eachClient(scenario, (client) => (isLeftBehind(client) ? { ...client, routing: { kind: 'sticky' } } : client))
    : scenario

/**
 * Returns advice on how to keep clients from staying connected to a former active node, or an empty string if no client
 * would stay there.
 */
export function describeCure(scenario: Scenario): string {
  if (!leavesConnectionsOpen(scenario) || !scenario.clients.some(mayKeepConnection)) return ''
  const setting = scenario.server.dialect === 'openbao' ? 'disable_standby_reads' : 'disable_performance_standby'
  const cure =
    `To cure that, set ${setting} = true on the servers, or make the clients send "Connection: close". ${warnOfDroppedSetting(scenario)}`.trimEnd()
  return findPlatform(scenario) === 'aws'
    ? `After a step-down, an NLB leaves open connections on a standby (for an ALB: --balancing request). ${cure}`
    : `After a step-down, the Service leaves open connections on a standby. ${cure}`
}
