/** Determines how much lag a client outlasts after its own write, if it sends the X-Vault-Index of that write. */

import { CLIENT_PRESETS, decide, policyFor } from '@fourtwelve/client'
import { dialectOf, micros } from '@fourtwelve/protocol'
import { resolvePolicy, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { applyMitigation, type Mitigation } from '../mitigations/mitigation.ts'
import { isWithinWorstLag } from '../workloads/logged-harm.ts'
import type { Workload } from '../workloads/workload.ts'
import { readsOnStandbys } from '../mitigations/standby-reads.ts'

const FORWARD = 'forward-active-node'

/**
 * Returns the microseconds of lag that the programs of a logged role outlast after their own write. The result is 0 if
 * one of them sends no index, and Infinity if standbys forward what they lack.
 */
export function findOwnWriteTolerance(role: string, scenario: Scenario): number {
  const { clients } = scenario
  // A role's clients are named like `ci` and `ci-old`. A role without a client may have been merged into any other.
  const hasClient = clients.some(({ name }) => name === role)
  const ofRole = hasClient ? clients.filter(({ name }) => `${name}-`.startsWith(`${role}-`)) : clients
  return Math.min(...ofRole.map((client) => findTolerance(client, scenario)))
}

/** Whether a mitigation relies on a job's own index for logged errors after a write of unknown origin. */
export function assumesOneClient(mitigation: Mitigation, workload: Workload): boolean {
  const changed = applyMitigation(mitigation, workload) ?? workload
  const harmed = (workload.lagErrors ?? []).filter((row) => !row.isOwnWrite && isWithinWorstLag(row, workload))
  return changed.clients
    .filter(({ name, arrival }) => arrival.kind !== 'per-hand-over' && harmed.some(({ client }) => client === name))
    .some((client) => readsOnStandbys(client, changed) && findTolerance(client, changed) > 0)
}

function findTolerance(client: ClientLoad, scenario: Scenario): number {
  if (!readsOnStandbys(client, scenario)) return Infinity
  const { index, forward, inconsistent = [] } = CLIENT_PRESETS[client.mitigation]
  // In a shared client that keeps the last index, another job's response can replace the index with an older one.
  if (index.kind === 'forget' || (index.merge === 'last' && index.sharedBy === 'all')) return 0
  const fallback =
    inconsistent.at(-1) === 'await-state' ? scenario.server.listener.consistency_fallback_behavior : inconsistent.at(-1)
  return forward === 'conditional' || fallback === FORWARD ? Infinity : addShortestWaits(client, scenario)
}

/** Returns the shortest time for which a client retries while a standby lacks its index. */
function addShortestWaits(client: ClientLoad, { server }: Scenario): number {
  const dialect = dialectOf(server)
  const policy = policyFor(resolvePolicy(client, dialect), {
    method: 'POST',
    index: ['own write'],
  })
  const { status, headers } = dialect.behind
  let elapsed = micros(0)
  for (let number = 1; ; number += 1) {
    const decision = decide(policy, { number, elapsed, status, retryAfter: headers?.['Retry-After'] }, 0)
    if (decision.kind !== 'retry') return elapsed
    elapsed = micros(elapsed + decision.after)
  }
}
