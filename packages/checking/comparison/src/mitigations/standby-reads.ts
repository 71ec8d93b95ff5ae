/**
 * Determines from the configuration whether standbys answer reads from their own state. This does not depend on what a
 * sample of simulated jobs happens to show.
 */

import { getOrCreate } from '@fourtwelve/protocol'
import { CLIENT_PRESETS, type ClientPreset } from '@fourtwelve/client'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import type { ChangeName } from './changes.ts'
import { applyMitigation, type Mitigation } from './mitigation.ts'
import type { Workload } from '../workloads/workload.ts'

const BYPASSING: readonly ChangeName[] = [
  'active-only',
  'disable-performance-standby',
  'disable-standby-reads',
  'unconditional-forward',
]

/** Returns whether the mitigation with this name is meant to let the active node handle every request. */
export const bypassesStandbys = (name: string): boolean => BYPASSING.some((one) => name.split('+').includes(one))

export const readsOnStandbys = (client: ClientLoad, scenario: Scenario): boolean =>
  client.flow.some(({ mitigation = client.mitigation }) => mayReadOnStandby(client, mitigation, scenario))

function mayReadOnStandby({ routing }: ClientLoad, mitigation: ClientPreset, { server, topology }: Scenario): boolean {
  const { forward, index } = CLIENT_PRESETS[mitigation]
  const servesReads =
    topology.some(({ standbys }) => standbys > 0) &&
    server.switches.edition === 'enterprise' &&
    !server.disable_performance_standby &&
    !(server.listener.consistency_missing_header_forward && index.kind === 'forget')
  return servesReads && routing.kind !== 'active-only' && forward !== 'always'
}

export const hasStandbyReads = (scenario: Scenario): boolean =>
  scenario.clients.some((client) => readsOnStandbys(client, scenario))

/**
 * Caches the results of `leavesReadsToStandbys`, which is called many times per recommendation and may have to run a
 * simulation.
 */
const KNOWN = new WeakMap<Workload, Map<string, boolean>>()

export function leavesReadsToStandbys(mitigation: Mitigation, workload: Workload): boolean {
  const known = getOrCreate(KNOWN, workload, () => new Map())
  if (!known.has(mitigation.name)) {
    const changed = applyMitigation(mitigation, workload) ?? workload
    known.set(mitigation.name, hasStandbyReads(changed))
  }
  return known.get(mitigation.name) === true
}
