/** The version that a server reports, in its forms. */

import type { ServerConfig } from '@fourtwelve/protocol'

/** Of the version that is simulated by default. */
export const BUILD_DATE = '2025-02-24T09:40:28Z'

/** Without the edition: `1.18.5`. */
export const bareVersion = ({ version }: ServerConfig): string => version.replace(/\+.*/, '')

/** Of a plugin that is a part of Vault. */
export const builtinVersion = (config: ServerConfig): string => `v${bareVersion(config)}+builtin.vault`
