/** Generates the keys of a scenario that describe where Vault runs, such as `platform`. */

import type { AccessLog } from '@fourtwelve/explain'
import type { VaultConfig } from '@fourtwelve/files/vault-config'
import type { Platform } from '@fourtwelve/scenario'

/**
 * Maps the format of an access log to the platform that it implies. nginx and Envoy are omitted, because many programs
 * write nginx's format, and Envoy runs anywhere.
 */
const BY_FORMAT: Partial<Record<AccessLog['formats'][number], Platform>> = { haproxy: 'haproxy', alb: 'aws' }

export function writePlatform({
  config,
  accessLog,
}: {
  readonly config: VaultConfig | null
  readonly accessLog: AccessLog | null
}): readonly string[] {
  const [logged] = accessLog?.formats.flatMap((format) => BY_FORMAT[format] ?? []) ?? []
  // The access log takes precedence over the configuration, because machines on AWS may be behind any load balancer.
  // Kubernetes is the exception, because there a Service picks the pod.
  if (logged !== undefined && config?.platform !== 'kubernetes') {
    const balancing = logged === 'aws' ? ['balancing: request # as an ALB does'] : []
    return [`platform: ${logged} # by the access log`, ...balancing]
  }
  if (config?.platform == null) return []
  const address = config.activeAddress === null ? [] : [`active_address: ${config.activeAddress}`]
  const key = config.helmKey === null ? [] : [`helm_key: ${config.helmKey}`]
  return [`platform: ${config.platform} # by the configuration`, ...address, ...key]
}
