/** Changes to all clients, or to the servers, of a workload. */

import type { ClientLoad, Scenario } from '@fourtwelve/scenario'

export const eachClient = (scenario: Scenario, change: (client: ClientLoad) => ClientLoad): Scenario => ({
  ...scenario,
  clients: scenario.clients.map(change),
})

export const withReplication = (
  scenario: Scenario,
  replication: Partial<Scenario['server']['replication']>,
): Scenario => ({
  ...scenario,
  server: { ...scenario.server, replication: { ...scenario.server.replication, ...replication } },
})
