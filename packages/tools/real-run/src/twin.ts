/** Adapts a scenario to a real server, so that the same scenario can be simulated and run on that server. */

import { findLack, getSituation, listParts, tryChanges, type Mitigation } from '@fourtwelve/comparison'
import { DIALECTS } from '@fourtwelve/protocol'
import type { Server } from '@fourtwelve/real-cluster'
import { parseScenario, type Scenario, type Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'

export interface Twin {
  readonly scenario: Scenario
  /** The overrides with which the scenario file was loaded. */
  readonly set: readonly Setting[]
  readonly notes: readonly string[]
}

export interface TwinSource {
  /** The scenario with only the user's own overrides. */
  readonly scenario: Scenario
  readonly set: readonly Setting[]
  /** Loads the same file with other overrides. Returns null if they make it invalid. */
  readonly load: (set: readonly Setting[]) => Scenario | null
  readonly mitigation: Mitigation | null
}

/**
 * Adapts a scenario to the server's product and edition, unless the user has set either, and applies the mitigation.
 * Throws UserError if the mitigation does not apply.
 */
export function createTwin(source: TwinSource, server: Server): Twin {
  const twin = fitServer(source, server)
  const { mitigation } = source
  if (mitigation === null) return twin
  const scenario = tryChanges(mitigation, twin.scenario)
  if ('reason' in scenario) throw new UserError(`--mitigation ${mitigation.name} does not apply: ${scenario.reason}`)
  const parts = listParts(mitigation)
  const lack = findLack(mitigation, { ...scenario, situation: { ...getSituation(scenario), version: server.version } })
  const notes = [
    ...(lack === null ? [] : [`${mitigation.name} has no effect on these servers: ${lack}.`]),
    ...(parts.includes('servers')
      ? ['The run changes no server: the settings of this mitigation must be deployed already.']
      : []),
    ...(parts.includes('balancer')
      ? ['To check the load balancer itself, deploy the change, and give --against only its address.']
      : []),
  ]
  return { ...twin, scenario, notes: [...twin.notes, ...notes] }
}

function fitServer({ scenario, set, load }: TwinSource, { product, isEnterprise }: Server): Twin {
  const isCommunity = product === 'vault' && !isEnterprise
  // Vault Community has no namespaces, so the real run replaces them with folders. The simulation still creates them,
  // so it uses Enterprise without performance standbys, which forwards every request as Community does.
  const hasNamespaces = scenario.given.requests.some(({ path }) => path.startsWith('sys/namespaces/'))
  const edition: Setting = hasNamespaces
    ? ['server.disable_performance_standby', 'true']
    : ['server.switches.edition', 'community']
  const fitting: readonly Setting[] = [['dialect', product], ...(isCommunity ? [edition] : [])]
  const notes = isCommunity ? ['The standbys of Vault Community forward every request, so they show no lag.'] : []
  if (set.some(([path]) => path === 'dialect' || path === 'server.switches.edition')) return { scenario, set, notes }
  const fitted = load([...set, ...fitting])
  if (fitted !== null) return { scenario: fitted, set: [...set, ...fitting], notes }
  const plain = parseScenario('steps: [{ wait: 1s }]', { file: 'defaults', set: fitting })
  if ('problems' in plain) throw new Error(`the defaults of ${product} are invalid`)
  const ignored = `The file's \`server\` has settings that ${DIALECTS[product].product} lacks, so the simulation ignores it.`
  return { scenario: { ...scenario, server: plain.scenario.server }, set, notes: [...notes, ignored] }
}
