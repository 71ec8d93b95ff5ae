/** What each version and edition of the servers can do. docs/mitigations.md#versions has the sources. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { DEFAULT_SERVER_CONFIGS, dialectOf, DIALECTS, type DialectName } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { getSituation } from './workload.ts'

/**
 * `standby-reads`: standbys answer reads from their own state. `index`: X-Vault-Index, the headers that ask for
 * forwarding, and the settings that go with them. `token-index`: a service token carries an index.
 * `event-index`: an event carries the index of its write.
 */
export type Feature = 'standby-reads' | 'index' | 'token-index' | 'event-index'

/** The first version that has each feature. In Vault, only the Enterprise edition has any of them. */
const SINCE: Readonly<Record<DialectName, Readonly<Partial<Record<Feature, string>>>>> = {
  vault: { index: '1.7', 'token-index': '1.10', 'event-index': '1.20' },
  openbao: { 'standby-reads': '2.5', index: '2.7' },
}

const FIRST_OPENBAO = '2.0'

/** Until this version, OpenBao lost some settings when it merged several configuration files. */
const MERGE_FIXED_IN = '2.7'

/** Until this version, standbys checked the index of a token on Consul storage, too. */
const CONSUL_FIXED_IN = '1.10.5'

/** Reads `2.6.2`, `v2.6` and `1.18.5+ent`. Returns null for a text that does not begin with a version. */
function parseVersion(text: string): readonly number[] | null {
  const match = /^v?(\d+)\.(\d+)(?:\.(\d+))?/.exec(text)
  return match === null ? null : [match[1], match[2], match[3] ?? 0].map(Number)
}

/** A version that cannot be read is not older than any other. A prerelease counts as its release. */
function isOlder(version: string, than: string): boolean {
  const other = parseVersion(than) ?? []
  const differences = (parseVersion(version) ?? []).map((part, at) => part - (other[at] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) < 0
}

/** Tells whether that version is too old for the feature. */
export function predates(dialect: DialectName, version: string, feature: Feature): boolean {
  const since = SINCE[dialect][feature]
  return since !== undefined && isOlder(version, since)
}

/** Returns the version that the user or an imported file has stated, or null if the version is not known. */
export function findVersion(scenario: Scenario): string | null {
  const { version } = getSituation(scenario)
  if (version === undefined || parseVersion(version) === null) return null
  // With --dialect openbao, the file may still have a version of Vault.
  const isOfVault = isOlder(version, FIRST_OPENBAO) || version.includes('+ent')
  return isOfVault && dialectOf(scenario.server).name === 'openbao' ? null : version
}

function isTooOld(scenario: Scenario, feature: Feature): boolean {
  const version = findVersion(scenario)
  return version !== null && predates(dialectOf(scenario.server).name, version, feature)
}

const isCommunity = ({ server }: Scenario): boolean =>
  dialectOf(server).name === 'vault' && server.switches.edition === 'community'

/** Returns a name such as `OpenBao 2.6.2` or `Vault Community`, with as much as is known. */
export function nameServers(scenario: Scenario): string {
  const { product } = dialectOf(scenario.server)
  return [product, ...(isCommunity(scenario) ? ['Community'] : []), findVersion(scenario) ?? []].flat().join(' ')
}

function nameRequirement(dialect: DialectName, feature: Feature): string {
  const product = dialect === 'vault' ? 'Vault Enterprise' : DIALECTS[dialect].product
  const since = SINCE[dialect][feature]
  return since === undefined ? product : `${product} ${since} or later`
}

/** Says why the user's servers cannot do something. Returns null if they have the features, or may have them. */
export function explainLack(scenario: Scenario, features: readonly Feature[]): string | null {
  if (features.length > 0 && isCommunity(scenario)) return 'it needs Vault Enterprise, not Vault Community'
  const lacking = features.find((feature) => isTooOld(scenario, feature))
  if (lacking === undefined) return null
  return `it needs ${nameRequirement(dialectOf(scenario.server).name, lacking)}, not ${nameServers(scenario)}`
}

/**
 * Names the oldest servers that have the features, unless the version is known. Standbys that serve no reads need no
 * mitigation, so that feature is not named.
 */
export function describeRequirement(scenario: Scenario, features: readonly Feature[]): string | null {
  const newest = (['event-index', 'token-index', 'index'] as const).find((feature) => features.includes(feature))
  if (newest === undefined || findVersion(scenario) !== null) return null
  return nameRequirement(dialectOf(scenario.server).name, newest)
}

/** Says why lag cannot harm the clients of these servers. Returns null if their standbys can serve reads. */
export function explainForwarding(scenario: Scenario): string | null {
  if (!isCommunity(scenario) && !isTooOld(scenario, 'standby-reads')) return null
  const upgrade = nameRequirement(dialectOf(scenario.server).name, 'standby-reads')
  return `The standbys of ${nameServers(scenario)} forward every request. Compare again before you move to ${upgrade}.`
}

/** Warns of a defect that undoes `disable_standby_reads`. The text is empty for a version that has the fix. */
export function warnOfDroppedSetting(scenario: Scenario): string {
  const version = findVersion(scenario)
  if (dialectOf(scenario.server).name !== 'openbao' || (version !== null && !isOlder(version, MERGE_FIXED_IN)))
    return ''
  return `Before ${MERGE_FIXED_IN}, OpenBao ignores disable_standby_reads if it has more than one configuration file.`
}

/**
 * Removes from the simulation the features that the stated version lacks, so that the simulated jobs do not fare better
 * than the real ones.
 */
export function fitToVersion<Fitted extends Scenario>(scenario: Fitted): Fitted {
  const version = findVersion(scenario)
  if (version === null) return scenario
  const { server, clients } = scenario
  const { name } = dialectOf(server)
  const lacksIndex = isTooOld(scenario, 'index')
  const hasConsulDefect = name === 'vault' && isOlder(version, CONSUL_FIXED_IN) && !isTooOld(scenario, 'token-index')
  return {
    ...scenario,
    clients: lacksIndex ? clients.map(ignoreIndex) : clients,
    server: {
      ...server,
      disable_performance_standby: server.disable_performance_standby || isTooOld(scenario, 'standby-reads'),
      listener: lacksIndex ? DEFAULT_SERVER_CONFIGS[name].listener : server.listener,
      switches: {
        ...server.switches,
        ...(isTooOld(scenario, 'token-index') ? { consistent_tokens: 'off' } : {}),
        ...(hasConsulDefect ? { consul_index_check: 'on' } : {}),
      },
    },
  }
}

/**
 * Returns the client as it behaves with a server that returns no index. That server ignores the consistency headers, so
 * only the client's retries remain.
 */
function ignoreIndex(client: ClientLoad): ClientLoad {
  const { index, forward, retry } = CLIENT_PRESETS[client.mitigation]
  if (index.kind === 'forget' && forward === 'never') return client
  return { ...client, mitigation: retry.kind === 'linear-jitter' ? 'go' : 'none' }
}
