/** Lines for the configuration files of Vault's servers, of Agent and Proxy, and of HAProxy. */

import type { Snippet } from './snippet.ts'

const configureServers = (text: string): Snippet => ({
  where: 'vault.hcl, on every node',
  text,
  tested: 'on fourtwelve serve only: needs Vault Enterprise',
})

/** An older `http-check expect` can accept standbys, and `default-server` applies only to the lines below it. */
const configureHaproxy = (...lines: readonly string[]): Snippet => ({
  where: 'haproxy.cfg, above the server lines, in place of your health check',
  text: [...lines, 'http-check expect status 200', 'default-server check on-marked-down shutdown-sessions'].join('\n'),
  tested: 'with HAProxy 2.6',
})

type Name = 'forwardingByHeader' | 'newTokenForwarding' | 'disablePerformanceStandby' | 'activeOnly' | 'sticky'

export const CONFIGURATION_LINES: Readonly<Record<Name, Snippet>> = {
  forwardingByHeader: configureServers('replication { allow_forwarding_via_header = true }'),
  newTokenForwarding: configureServers('replication { allow_forwarding_via_token = "new_token" }'),
  disablePerformanceStandby: configureServers('disable_performance_standby = true'),
  activeOnly: configureHaproxy('option httpchk GET /v1/sys/health'),
  sticky: configureHaproxy(
    'balance source',
    'hash-type consistent',
    'option httpchk GET /v1/sys/health?perfstandbyok=true',
  ),
}

export const writeWalWaitLines = (duration: string): Snippet =>
  configureServers(`replication { best_effort_wal_wait_duration = ${JSON.stringify(duration)} }`)

/** With `forward`, the servers also need the lines `forwardingByHeader`. */
export const writeSidecarLines = (kind: 'agent' | 'proxy', when: 'fail' | 'retry' | 'forward'): Snippet => ({
  where: `${kind}.hcl, with a listener that the jobs use as VAULT_ADDR`,
  text: `api_proxy {
  enforce_consistency = "always"
  when_inconsistent   = "${when}"
}`,
  tested: `with Vault ${kind === 'agent' ? 'Agent' : 'Proxy'} 1.19`,
})
