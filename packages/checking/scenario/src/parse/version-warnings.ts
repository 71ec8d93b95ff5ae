/** Finds the settings that contradict the stated version of the servers. */

import type { ServerConfig } from '@fourtwelve/protocol'
import { exactJson } from '@fourtwelve/text'
import { fitToVersion } from '../interpret/fit-to-version.ts'
import type { Scenario } from '../model/scenario.ts'
import { isCommunity, isTooOld, nameServers } from '../model/versions.ts'
import type { Remark } from '../problems/problem.ts'

const HEADERS = 'X-Vault-Index and the headers that ask for forwarding'

/** Warns if a scenario uses a feature that its version lacks. */
export function findIgnoredFeatures(scenario: Scenario): readonly Remark[] {
  const message = describeIgnored(scenario)
  return message === null
    ? []
    : [{ path: ['server', 'version'], at: 'value', message, code: 'old-version', severity: 'warning' }]
}

function describeIgnored(scenario: Scenario): string | null {
  if (scenario.situation?.version === undefined) return null
  const fitted = fitToVersion(scenario)
  const listUses = ({ server, clients, steps }: Scenario): string => exactJson([server.listener, clients, steps])
  if (listUses(fitted) !== listUses(scenario))
    return `${nameServers(scenario)} lacks ${HEADERS}, so the file's headers and settings for them have no effect, and its presets only retry`
  const { switches, replication } = fitted.server
  return isTooOld(scenario, 'token-index') &&
    switches.consistent_tokens === 'off' &&
    replication.allow_forwarding_via_token !== ''
    ? `${nameServers(scenario)} lacks consistent tokens, so allow_forwarding_via_token has no effect`
    : null
}

/**
 * Warns about features that the cluster has although its `version` lacks them. Outside scenarios, `version` turns
 * nothing off, so a client could pass a test and still fail on the user's servers.
 */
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
