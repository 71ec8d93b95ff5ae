/**
 * Describes which consistency features each version and edition of Vault and OpenBao has.
 * docs/guides/compare.md#versions has the sources.
 */

import { dialectOf, isVersionAtLeast, parseVersion, type DialectName, type ServerConfig } from '@fourtwelve/protocol'
import type { Situation } from './scenario.ts'

/**
 * A server feature that a mitigation may need:
 * - `standby-reads`: standbys answer reads from their own state.
 * - `index`: the server supports X-Vault-Index, the headers that ask for forwarding, and the related settings.
 * - `token-index`: a service token contains the index of the write that created it.
 * - `event-index`: an event contains the index of the write that caused it.
 */
export type Feature = 'standby-reads' | 'index' | 'token-index' | 'event-index'

/**
 * Lists the first version that has each feature. In Vault, only the Enterprise edition has any of them. A feature
 * without an entry is never ruled out by version.
 */
export const FEATURES_SINCE: Readonly<Record<DialectName, Readonly<Partial<Record<Feature, string>>>>> = {
  vault: { index: '1.7', 'token-index': '1.10', 'event-index': '1.20' },
  openbao: { 'standby-reads': '2.5', index: '2.7' },
}

const FIRST_OPENBAO = '2.0'

/** These fields of a scenario say which servers the user has. */
export interface Servers {
  readonly server: ServerConfig
  readonly situation?: Pick<Situation, 'version'>
}

/**
 * Returns whether `version` is older than `than`. It returns false if `version` cannot be parsed, and treats a
 * prerelease like its release.
 */
export function isOlder(version: string, than: string): boolean {
  const other = parseVersion(than)
  return other !== null && parseVersion(version) !== null && !isVersionAtLeast(version, ...other)
}

/**
 * Returns whether the version is older than the first version that has the feature. It returns false if
 * `FEATURES_SINCE` has no version for that feature in this dialect.
 */
export function predates(dialect: DialectName, version: string, feature: Feature): boolean {
  const since = FEATURES_SINCE[dialect][feature]
  return since !== undefined && isOlder(version, since)
}

/**
 * Returns the version that the user or an imported file has stated. Returns null if there is none, if it cannot be
 * parsed, or if it is a version of Vault although OpenBao is simulated.
 */
export function findVersion(scenario: Servers): string | null {
  const version = scenario.situation?.version
  if (version === undefined || parseVersion(version) === null) return null
  // Ignore a Vault version when OpenBao is simulated. That happens if `--dialect openbao` is used with a file that was
  // written for Vault.
  const isOfVault = isOlder(version, FIRST_OPENBAO) || version.includes('+ent')
  return isOfVault && dialectOf(scenario.server).name === 'openbao' ? null : version
}

export function isTooOld(scenario: Servers, feature: Feature): boolean {
  const version = findVersion(scenario)
  return version !== null && predates(dialectOf(scenario.server).name, version, feature)
}

export const isCommunity = ({ server }: Servers): boolean =>
  dialectOf(server).name === 'vault' && server.switches.edition === 'community'

/** Returns a name such as `OpenBao 2.6.2` or `Vault Community`, with as much as is known. */
export function nameServers(scenario: Servers): string {
  const { product } = dialectOf(scenario.server)
  return [product, ...(isCommunity(scenario) ? ['Community'] : []), findVersion(scenario) ?? []].flat().join(' ')
}
