/** Snippets for the configuration files of servers, and of Agent and Proxy. */

import { ONE_SIDECAR, type Snippet } from '@fourtwelve/client'

export const ON_EVERY_NODE = 'on every node'

const configureServers = (text: string): Snippet => ({
  where: `vault.hcl, ${ON_EVERY_NODE}`,
  text,
  tested: 'on fourtwelve serve only: needs Vault Enterprise',
})

const configureOpenBao = (text: string, where: string = 'the block listener "tcp"'): Snippet => ({
  where: `${where}, ${ON_EVERY_NODE}`,
  text,
  tested: 'on three nodes of OpenBao 2.7',
})

type Name =
  | 'forwardingByHeader'
  | 'newTokenForwarding'
  | 'disablePerformanceStandby'
  | 'baoDisableStandbyReads'
  | 'baoMissingHeaderForward'
  | 'baoLongerIndexWait'

export const CONFIGURATION_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  forwardingByHeader: configureServers('replication { allow_forwarding_via_header = true }'),
  newTokenForwarding: configureServers('replication { allow_forwarding_via_token = "new_token" }'),
  disablePerformanceStandby: configureServers('disable_performance_standby = true'),
  baoDisableStandbyReads: configureOpenBao('disable_standby_reads = true', "the server's configuration"),
  baoMissingHeaderForward: configureOpenBao('consistency_missing_header_forward = true'),
  baoLongerIndexWait: configureOpenBao(`consistency_max_index_wait    = "1s"
consistency_fallback_behavior = "forward-active-node"`),
}

export const writeWalWaitSnippet = (duration: string): Snippet =>
  configureServers(`replication { best_effort_wal_wait_duration = ${JSON.stringify(duration)} }`)

/** With `forward`, the servers also need the snippet `forwardingByHeader`. */
export const writeSidecarSnippet = (kind: 'agent' | 'proxy', when: 'fail' | 'retry' | 'forward'): Snippet => ({
  where: `${kind}.hcl, with a listener that the jobs use as VAULT_ADDR`,
  text: `# ${ONE_SIDECAR}
api_proxy {
  enforce_consistency = "always"
  when_inconsistent   = "${when}"
}`,
  tested: `with Vault ${kind === 'agent' ? 'Agent' : 'Proxy'} 1.19`,
})
