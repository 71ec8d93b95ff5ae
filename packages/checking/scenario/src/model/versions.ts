/** Reads which version and edition of Vault or OpenBao a scenario states. */

import {
  dialectOf,
  isForeignVersion,
  parseVersion,
  predates,
  type Feature,
  type ServerConfig,
} from '@fourtwelve/protocol'
import type { Situation } from './scenario.ts'

/** These fields of a scenario say which servers the user has. */
export interface Servers {
  readonly server: ServerConfig
  readonly situation?: Pick<Situation, 'version'>
}

/**
 * Returns the version that the user or an imported file has stated. Returns null if there is none, if it cannot be
 * parsed, or if it is a version of Vault although OpenBao is simulated.
 */
export function findVersion(scenario: Servers): string | null {
  const version = scenario.situation?.version
  if (version === undefined || parseVersion(version) === null) return null
  return isForeignVersion(dialectOf(scenario.server).name, version) ? null : version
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
