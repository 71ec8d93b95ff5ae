/** Finds the settings that contradict the stated version of the servers. */

import { lacksFeature, type ServerConfig } from '@fourtwelve/protocol'
import { exactJson } from '@fourtwelve/text'
import { fitToVersion } from '../interpret/fit-to-version.ts'
import type { Scenario } from '../model/scenario.ts'
import { nameServers } from '../model/versions.ts'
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
  return describeIgnoredForwarding(fitted.server)
}

/** Warns if the configuration allows a kind of forwarding that its `version` lacks. */
export function describeIgnoredForwarding(server: ServerConfig): string | null {
  const { switches, replication, version } = server
  const name = nameServers({ server, situation: { version } })
  if (lacksFeature(server, 'index') && replication.allow_forwarding_via_header)
    return `${name} lacks ${HEADERS}, so allow_forwarding_via_header has no effect`
  const lacksTokens = lacksFeature(server, 'token-index') && switches.consistent_tokens === 'off'
  return lacksTokens && replication.allow_forwarding_via_token !== ''
    ? `${name} lacks consistent tokens, so allow_forwarding_via_token has no effect`
    : null
}
