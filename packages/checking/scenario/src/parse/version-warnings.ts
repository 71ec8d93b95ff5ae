/** Finds the settings that contradict the stated version of the servers. */

import type { ServerConfig } from '@fourtwelve/protocol'
import { fitToVersion } from '../interpret/fit-to-version.ts'
import type { Scenario } from '../model/scenario.ts'
import { isCommunity, isTooOld, nameServers } from '../model/versions.ts'
import type { Finding } from '../problems/problem.ts'

const HEADERS = 'X-Vault-Index and the headers that ask for forwarding'

/** Warns once if a scenario uses the consistency headers or their settings, although its version lacks them. */
export function findIgnoredFeatures(scenario: Scenario): readonly Finding[] {
  if (!isTooOld(scenario, 'index')) return []
  const listUses = ({ server, clients, steps }: Scenario): string => JSON.stringify([server.listener, clients, steps])
  if (listUses(fitToVersion(scenario)) === listUses(scenario)) return []
  const message = `${nameServers(scenario)} lacks ${HEADERS}, so the file's headers, presets and settings for them have no effect`
  return [{ path: ['server', 'version'], at: 'value', message, suggestion: null }]
}

/** Outside scenarios, `version` is only reported, so a client could pass with a feature that its servers lack. */
export function listSurplusFeatures(server: ServerConfig): readonly string[] {
  const servers = { server, situation: { version: server.version } }
  const warn = (feature: string, remedy: string): string =>
    `${nameServers(servers)} lacks ${feature}, but this cluster has them, because \`version\` is only reported. ${remedy}`
  const servesReads = !server.disable_performance_standby && !isCommunity(servers)
  if (servesReads && isTooOld(servers, 'standby-reads'))
    return [warn('reads on standbys', 'To turn them off, set disable_standby_reads to true.')]
  return [
    ...(server.switches.consistent_tokens === 'on' && isTooOld(servers, 'token-index')
      ? [warn('consistent tokens', 'To turn them off, set switches.consistent_tokens to off.')]
      : []),
    ...(servesReads && isTooOld(servers, 'index')
      ? [warn(HEADERS, 'No setting turns them off, so test your client without them.')]
      : []),
  ]
}
