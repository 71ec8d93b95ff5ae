/**
 * Describes which consistency features each version and edition of Vault and OpenBao has.
 * docs/guides/compare.md#versions has the sources.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { DEFAULT_SERVER_CONFIGS, dialectOf, DIALECTS, type DialectName } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { getSituation } from './workload.ts'

/**
 * A server feature that a mitigation may need:
 * - `standby-reads`: standbys answer reads from their own state.
 * - `index`: the server supports X-Vault-Index, the headers that ask for forwarding, and the related settings.
 * - `token-index`: a service token contains the index of the write that created it.
 * - `event-index`: an event contains the index of the write that caused it.
 */
export type Feature = 'standby-reads' | 'index' | 'token-index' | 'event-index'

/**
 * The first version that has each feature. In Vault, only the Enterprise edition has any of them. A feature without an
 * entry is never ruled out by version: Vault Enterprise counts as always having `standby-reads`, and no version of
 * OpenBao is recorded for the other two.
 */
const SINCE: Readonly<Record<DialectName, Readonly<Partial<Record<Feature, string>>>>> = {
  vault: { index: '1.7', 'token-index': '1.10', 'event-index': '1.20' },
  openbao: { 'standby-reads': '2.5', index: '2.7' },
}

const FIRST_OPENBAO = '2.0'

/** The OpenBao version that fixed the loss of some settings when several configuration files are merged. */
const MERGE_FIXED_IN = '2.7'

/**
 * The Vault version from which standbys skip the check of a token's index when the storage is Consul. Earlier versions
 * made that check on Consul too.
 */
const CONSUL_FIXED_IN = '1.10.5'

/**
 * Parses a version such as `2.6.2`, `v2.6` or `1.18.5+ent` into its major, minor and patch numbers. Returns null if the
 * text does not begin with a version.
 */
function parseVersion(text: string): readonly number[] | null {
  const match = /^v?(\d+)\.(\d+)(?:\.(\d+))?/.exec(text)
  return match === null ? null : [match[1], match[2], match[3] ?? 0].map(Number)
}

/**
 * Returns whether `version` is older than `than`. It returns false if `version` cannot be parsed, and treats a
 * prerelease like its release.
 */
function isOlder(version: string, than: string): boolean {
  const other = parseVersion(than) ?? []
  const differences = (parseVersion(version) ?? []).map((part, at) => part - (other[at] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) < 0
}

/**
 * Returns whether the version is older than the first version that has the feature. It returns false if `SINCE` has no
 * version for that feature in this dialect.
 */
export function predates(dialect: DialectName, version: string, feature: Feature): boolean {
  const since = SINCE[dialect][feature]
  return since !== undefined && isOlder(version, since)
}

/**
 * Returns the version that the user or an imported file has stated. Returns null if there is none, if it cannot be
 * parsed, or if it is a version of Vault although OpenBao is simulated.
 */
export function findVersion(scenario: Scenario): string | null {
  const { version } = getSituation(scenario)
  if (version === undefined || parseVersion(version) === null) return null
  // Ignore a Vault version when OpenBao is simulated. That happens if `--dialect openbao` is used with a file that was
  // written for Vault.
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

/**
 * Returns the reason why the user's servers lack one of the features, such as their version or edition. Returns null if
 * they have all the features, or if that is unknown.
 */
export function explainLack(scenario: Scenario, features: readonly Feature[]): string | null {
  if (features.length > 0 && isCommunity(scenario)) return 'it needs Vault Enterprise, not Vault Community'
  const lacking = features.find((feature) => isTooOld(scenario, feature))
  if (lacking === undefined) return null
  return `it needs ${nameRequirement(dialectOf(scenario.server).name, lacking)}, not ${nameServers(scenario)}`
}

/**
 * Returns the minimum server version for the features, such as `Vault Enterprise 1.10 or later`, or null if they need
 * none or the user's version is known. `standby-reads` is never reported as a requirement, because servers without it
 * need no mitigation.
 */
export function describeRequirement(scenario: Scenario, features: readonly Feature[]): string | null {
  const newest = (['event-index', 'token-index', 'index'] as const).find((feature) => features.includes(feature))
  if (newest === undefined || findVersion(scenario) !== null) return null
  return nameRequirement(dialectOf(scenario.server).name, newest)
}

/**
 * Returns a message that says that the user's standbys forward every request because of their version or edition, so
 * lag cannot affect clients. Returns null if neither the version nor the edition keeps them from serving reads.
 */
export function explainForwarding(scenario: Scenario): string | null {
  if (!isCommunity(scenario) && !isTooOld(scenario, 'standby-reads')) return null
  const upgrade = nameRequirement(dialectOf(scenario.server).name, 'standby-reads')
  return `The standbys of ${nameServers(scenario)} forward every request. Compare again before you move to ${upgrade}.`
}

/**
 * Returns a warning that older versions of OpenBao ignore `disable_standby_reads` if they have several configuration
 * files. Returns an empty string for Vault, and for a version that is known to have the fix.
 */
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
 * Returns the client as it behaves with a server that returns no index and ignores the consistency headers. A preset
 * that sends an index or asks for forwarding becomes `go` if it retries like the Go client, and `none` otherwise. Other
 * clients are unchanged.
 */
function ignoreIndex(client: ClientLoad): ClientLoad {
  const { index, forward, retry } = CLIENT_PRESETS[client.mitigation]
  if (index.kind === 'forget' && forward === 'never') return client
  return { ...client, mitigation: retry.kind === 'linear-jitter' ? 'go' : 'none' }
}
