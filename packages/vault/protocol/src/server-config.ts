/**
 * The configuration of a cluster's servers, with Vault's names, and its defaults.
 */

import type { DialectName } from './dialect.ts'
import type { ForwardingAllowed, RunRecord } from './history.ts'
import type { ListenerStanza } from './listener.ts'
import { micros, MICROS_PER_SECOND, milliseconds, seconds, type Micros } from './micros.ts'
import { DEFAULT_SWITCHES, type Switches } from './switches.ts'

/**
 * Vault and OpenBao print this text when their listeners are open. Until then, a response on the port can come from
 * another process that took the port first.
 */
export const SERVER_STARTED = 'server started!'

/** Vault's `replication` stanza (docs/vault/replication.md#replication-stanza), as far as one cluster needs it. */
export interface ReplicationStanza {
  readonly allow_forwarding_via_header: boolean
  readonly allow_forwarding_via_token: '' | 'new_token'
  readonly best_effort_wal_wait_duration: Micros
  /**
   * At most this many log entries are kept for standbys that lag. A standby that needs older entries gets a snapshot.
   */
  readonly logshipper_buffer_length: number
  /**
   * How often the active node writes its clock, so that standbys know how far they lag; 0 is never. Vault's default is
   * 1, and so is that of `serve`. Here it is 0, because the writes would be in every history.
   */
  readonly replication_canary_write_interval_seconds: number
}

/** Operations that need a token since Vault 2.0, unless `enable_unauthenticated_access` lists them. */
export const UNAUTHENTICATED_ACCESS = ['generate-root', 'generate-operation-token', 'rekey'] as const
export type UnauthenticatedAccess = (typeof UNAUTHENTICATED_ACCESS)[number]

export interface ServerConfig {
  readonly dialect: DialectName
  readonly replication: ReplicationStanza
  readonly listener: ListenerStanza
  readonly switches: Switches
  /** Standbys forward everything, as in the Community edition. OpenBao calls it `disable_standby_reads`. */
  readonly disable_performance_standby: boolean
  /** The index epoch at the start. Tokens of the initial state have epoch 0 (docs/vault/replication.md#epoch). */
  readonly epoch: number
  readonly default_lease_ttl: Micros
  readonly max_lease_ttl: Micros
  readonly max_request_duration: Micros
  /**
   * A standby starts an election after one to three of these timeouts without contact with the active node. The leader
   * lease lasts half a timeout, and ten heartbeats are sent per timeout, as with Vault's default
   * performance_multiplier.
   */
  readonly election_timeout: Micros
  readonly enable_unauthenticated_access: readonly UnauthenticatedAccess[]
  /**
   * Writes of clients that the active node accepts in a second; the rest gets a 503. Null is no limit. Vault finds the
   * limit by itself (docs/vault/http.md#overload).
   */
  readonly max_writes_per_second: number | null
  /**
   * A new cluster waits for `sys/init`, as `vault server` does without `-dev`
   * (docs/vault/system.md#uninitialized-start).
   */
  readonly starts_uninitialized: boolean
  /** Whether an audit device may put a `prefix` before each entry. By default, it may not. */
  readonly allow_audit_log_prefixing?: boolean
  /** Whether responses name a node in `X-Vault-Hostname`. */
  readonly enable_response_header_hostname?: boolean
  /** Whether responses name a node in `X-Vault-Raft-Node-ID`, which needs integrated storage. */
  readonly enable_response_header_raft_node_id?: boolean
  /** The version in sys/health and similar responses. Some behavior depends on it too. */
  readonly version: string
}

const DEFAULT_LEASE_TTL = micros(768 * 3600 * MICROS_PER_SECOND)

export const DEFAULT_SERVER_CONFIG: ServerConfig = {
  dialect: 'vault',
  replication: {
    allow_forwarding_via_header: false,
    allow_forwarding_via_token: '',
    best_effort_wal_wait_duration: micros(2 * MICROS_PER_SECOND),
    logshipper_buffer_length: 16_384,
    replication_canary_write_interval_seconds: 0,
  },
  listener: {
    consistency_max_index_wait: milliseconds(25),
    consistency_fallback_behavior: 'fail',
    consistency_missing_header_forward: false,
  },
  switches: DEFAULT_SWITCHES,
  disable_performance_standby: false,
  epoch: 0,
  default_lease_ttl: DEFAULT_LEASE_TTL,
  max_lease_ttl: DEFAULT_LEASE_TTL,
  max_request_duration: micros(90 * MICROS_PER_SECOND),
  election_timeout: micros(5 * MICROS_PER_SECOND),
  enable_unauthenticated_access: [],
  max_writes_per_second: null,
  starts_uninitialized: false,
  version: '1.18.5+ent',
}

/**
 * The defaults of each dialect. Where a switch can make Vault behave like OpenBao, OpenBao's defaults set that switch.
 */
export const DEFAULT_SERVER_CONFIGS: Readonly<Record<DialectName, ServerConfig>> = {
  vault: DEFAULT_SERVER_CONFIG,
  openbao: {
    ...DEFAULT_SERVER_CONFIG,
    dialect: 'openbao',
    switches: {
      ...DEFAULT_SWITCHES,
      token_create: 'forward',
      index_on_revoke: 'on',
      invalid_token_text: 'one-error',
      forwarded_reply_wait: 'off',
      kv_preflight: '403',
      consistent_tokens: 'off',
    },
    version: '2.7.2',
  },
}

/** Returns the settings that the checker needs, for the first record of a history. */
export function runSettings(config: ServerConfig): Pick<RunRecord, 'switches' | 'forwarding' | 'dialect' | 'listener'> {
  const { switches, dialect, listener } = config
  return dialect === 'openbao' ? { switches, dialect, listener } : { switches, forwarding: forwardingAllowed(config) }
}

const forwardingAllowed = ({ replication, switches }: ServerConfig): ForwardingAllowed => ({
  header: replication.allow_forwarding_via_header && switches.edition === 'enterprise',
  token: replication.allow_forwarding_via_token === 'new_token',
})

/** How long a node that has stepped down leaves the active role to the others (Vault's `manualStepDownSleepPeriod`). */
export const STEP_DOWN_PERIOD: Micros = seconds(10)
