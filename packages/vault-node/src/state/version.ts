/** The version that a server reports, in its forms. */

import type { JsonObject, ServerConfig } from '@fourtwelve/protocol'

/** Of the version that is simulated by default. */
export const BUILD_DATE = '2025-02-24T09:40:28Z'

/** Without the edition: `1.18.5`. */
export const bareVersion = ({ version }: ServerConfig): string => version.replace(/\+.*/, '')

/** Of a plugin that is a part of Vault. */
export const builtinVersion = (config: ServerConfig): string => `v${bareVersion(config)}+builtin.vault`

/** Vault 1.19 added it to the status of a node with integrated storage. No node is ever removed here. */
export function describeRemoval({ version, switches }: ServerConfig): JsonObject {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return (major > 1 || minor >= 19) && switches.storage === 'raft' ? { removed_from_cluster: false } : {}
}
