/** `sys/config/state/sanitized`: the file that a real node would have (docs/vault/system.md#server-info). */

import {
  DEFAULT_SERVER_CONFIG,
  isVersionAtLeast,
  wholeSeconds,
  type JsonObject,
  type ServerConfig,
} from '@fourtwelve/protocol'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { addressOf } from '../state/node-state.ts'
import { isEnterprise } from '../state/version.ts'

export const SANITIZED_CONFIG: PathSpec = {
  path: 'config/state/sanitized',
  neverForward: true,
  operations: { read: { on: 'any', handle: read } },
}

/** Gives the same value to each field. `names` separates the fields by white space. */
export const setAll = (names: string, value: string | number | boolean): JsonObject =>
  Object.fromEntries(
    names
      .trim()
      .split(/\s+/)
      .map((name) => [name, value]),
  )

/** Vault shows a setting that its file lacks as the zero value of its type. */
const UNSET: JsonObject = {
  ...setAll(
    `administrative_namespace_path cluster_cipher_suites cluster_name detect_deadlocks log_format log_level
    log_requests_level pid_file plugin_directory plugin_tmpdir post_unseal_trace_directory`,
    '',
  ),
  ...setAll('cache_size plugin_file_permissions plugin_file_uid', 0),
  ...setAll(
    `disable_cache disable_clustering disable_indexing disable_printable_check disable_sealwrap disable_sentinel_trace
    enable_post_unseal_trace enable_response_header_hostname enable_response_header_raft_node_id enable_ui
    imprecise_lease_role_tracking introspection_endpoint raw_storage_endpoint`,
    false,
  ),
  experiments: null,
}

const hostOf = (url: string): string => url.replace(/^[a-z]+:\/\//, '')

function read({ turn: { node } }: RequestContext): Outcome {
  const { config } = node
  const { api, cluster } = addressOf(node, node.id)
  const secondsOf = (name: 'default_lease_ttl' | 'max_lease_ttl' | 'max_request_duration'): number =>
    config[name] === DEFAULT_SERVER_CONFIG[name] ? 0 : wholeSeconds(config[name])
  const listener = { address: hostOf(api), cluster_address: hostOf(cluster), tls_disable: api.startsWith('http:') }
  const type = config.switches.storage
  const raft = type === 'raft' ? { raft: { max_entry_size: '', node_id: node.id } } : {}
  const data: JsonObject = {
    ...UNSET,
    api_addr: api,
    cluster_addr: cluster,
    default_lease_ttl: secondsOf('default_lease_ttl'),
    default_max_request_duration: secondsOf('max_request_duration'),
    disable_mlock: true,
    disable_performance_standby: config.disable_performance_standby,
    listeners: [{ config: listener, type: 'tcp' }],
    max_lease_ttl: secondsOf('max_lease_ttl'),
    seals: [{ disabled: false, name: 'shamir', priority: 1, type: 'shamir' }],
    storage: { cluster_addr: cluster, disable_clustering: false, ...raft, redirect_addr: api, type },
    ...(isVersionAtLeast(config.version, 2)
      ? { enable_unauthenticated_access: config.enable_unauthenticated_access }
      : {}),
    ...(isEnterprise(config) ? { replication: describeReplication(config) } : {}),
  }
  return { kind: 'data', data }
}

const describeReplication = ({ replication }: ServerConfig): JsonObject => ({
  allow_forwarding_via_header: replication.allow_forwarding_via_header,
  allow_forwarding_via_token: replication.allow_forwarding_via_token,
  best_effort_wal_wait_duration: wholeSeconds(replication.best_effort_wal_wait_duration),
  logshipper_buffer_length: replication.logshipper_buffer_length,
})
