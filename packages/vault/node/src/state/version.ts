/** The version that a server reports, in its forms. */

import { dialectOf, isVersionAtLeast, type JsonObject, type ServerConfig } from '@fourtwelve/protocol'
import type { Servers } from '@fourtwelve/vault-sdk'

/** The build date of the Vault version that is simulated by default. */
export const BUILD_DATE = '2025-02-24T09:40:28Z'

/** Whether the server has what only Vault Enterprise has, apart from standbys that serve reads. */
export const isEnterprise = ({ dialect, switches }: ServerConfig): boolean =>
  dialect !== 'openbao' && switches.edition === 'enterprise'

/** Returns the version without a leading `v` and without its edition, such as `1.18.5`. */
export const bareVersion = ({ version }: ServerConfig): string => version.replaceAll(/^v|\+.*/g, '')

export function isAmong(config: ServerConfig, servers: Servers | undefined): boolean {
  if (servers === undefined || servers === true) return servers === true
  const { name } = dialectOf(config)
  if (typeof servers === 'string') return servers === name
  if (name !== 'vault') return false
  return 'before' in servers
    ? !isVersionAtLeast(config.version, ...servers.before)
    : isVersionAtLeast(config.version, ...servers)
}

/** Returns the version that a built-in plugin reports. */
export const builtinVersion = (config: ServerConfig): string =>
  `v${bareVersion(config)}+builtin.${dialectOf(config).program}`

/**
 * Returns the status field `removed_from_cluster`, which Vault 1.19 added for integrated storage. No node is ever
 * removed here.
 */
export function describeRemoval(config: ServerConfig): JsonObject {
  if (config.dialect === 'openbao') return {}
  return isVersionAtLeast(config.version, 1, 19) && config.switches.storage === 'raft'
    ? { removed_from_cluster: false }
    : {}
}
