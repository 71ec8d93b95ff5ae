/**
 * The servers' configuration in scenario files and in the file of `serve`: Vault's `replication` stanza, OpenBao's
 * `listener`, switches, and limits. Defaults come from DEFAULT_SERVER_CONFIGS, switches from SWITCHES.
 */

import {
  DEFAULT_SERVER_CONFIG,
  DEFAULT_SERVER_CONFIGS,
  DIALECT_NAMES,
  FALLBACK_BEHAVIORS,
  formatDuration,
  micros,
  parseVersion,
  SWITCHES,
  UNAUTHENTICATED_ACCESS,
  type DialectName,
  type ListenerStanza,
  type Micros,
  type ReplicationStanza,
  type ServerConfig,
  type Switches,
  type SwitchName,
} from '@fourtwelve/protocol'
import { z } from 'zod'
import { duration, positiveDuration } from './durations.ts'
import type { ServiceTimes } from '../model/scenario.ts'
import { strictObject } from './strict-object.ts'

/** A part of a configuration. The rest has its defaults. */
type Given<T> = { readonly [K in keyof T]?: T[K] | undefined }

export interface GivenServerConfig extends Given<Omit<ServerConfig, 'replication' | 'listener' | 'switches'>> {
  readonly listener?: Given<ListenerStanza> | undefined
  readonly disable_standby_reads?: boolean | undefined
  readonly disable_ssct_tokens?: boolean | undefined
  readonly replication?: Given<ReplicationStanza> | undefined
  readonly switches?: Given<Switches> | undefined
}

/** The limit of `logshipper_buffer_length`, which bounds memory. */
const BUFFER_LENGTH_MAX = 10_000_000

/** The longest interval between canary writes, in seconds. */
const CANARY_INTERVAL_MAX = 3_600
const WRITE_RATE_MAX = 1_000_000

/** Vault's documentation has both `"new_token"` and `["new_token"]`. */
const forwardingViaToken: z.ZodType<'' | 'new_token'> = z
  .union([z.enum(['', 'new_token']), z.array(z.literal('new_token')).max(1)], {
    error: (issue) => `must be "" or new_token, not ${JSON.stringify(issue.input)}`,
  })
  .transform((value) => (typeof value === 'string' ? value : (value[0] ?? '')))

const replication: z.ZodType<Given<ReplicationStanza>> = strictObject({
  allow_forwarding_via_header: z.boolean().optional().describe('Obey X-Vault-Forward and X-Vault-Inconsistent.'),
  allow_forwarding_via_token: forwardingViaToken
    .optional()
    .describe('new_token: forward a request whose token is not applied here yet, instead of returning 412.'),
  best_effort_wal_wait_duration: duration
    .optional()
    .describe('How long a standby waits to apply a write that it forwarded, before it responds.'),
  logshipper_buffer_length: z.int().min(1).max(BUFFER_LENGTH_MAX).optional().describe('Entries kept for standbys.'),
  replication_canary_write_interval_seconds: z
    .int()
    .min(0)
    .max(CANARY_INTERVAL_MAX)
    .optional()
    .describe('How often the active node writes its clock, for the lag in sys/health; 0 is never.'),
})

const listener: z.ZodType<Given<ListenerStanza>> = strictObject({
  consistency_max_index_wait: positiveDuration.optional().describe('How long await-state waits. Default 25ms.'),
  consistency_fallback_behavior: z
    .enum(FALLBACK_BEHAVIORS)
    .optional()
    .describe('What happens after that wait, unless the request chooses. Default fail.'),
  consistency_missing_header_forward: z
    .boolean()
    .optional()
    .describe('Forward requests that have neither X-Vault-Index nor X-Vault-Inconsistent.'),
})

export const dialectKey: z.ZodType<DialectName | undefined> = z
  .enum(DIALECT_NAMES)
  .optional()
  .describe('The server to simulate: `vault` (the default) or `openbao`.')

/** The value of one switch. A status such as 412 is a number in YAML, and a text in SWITCHES. */
function switchValue<V extends string>(values: readonly V[], help: string): z.ZodType<V | undefined> {
  const numbers = values.map(Number).filter((value) => !Number.isNaN(value))
  return z
    .literal<(V | number)[]>([...values, ...numbers])
    .transform((written) => values.find((value) => value === String(written)))
    .optional()
    .describe(`${help} Default ${values[0]}.`)
}

type SwitchShape = { readonly [S in SwitchName]: z.ZodType<Switches[S] | undefined> }

const switches: z.ZodType<Given<Switches>> = strictObject(
  Object.fromEntries(
    Object.entries(SWITCHES).map(([name, { values, help }]) => [name, switchValue<string>(values, help)]),
  ) as SwitchShape,
)

const limit = (fallback: Micros, help: string): z.ZodType<Micros | undefined> =>
  positiveDuration.optional().describe(`${help} Default ${formatDuration(fallback)}.`)

type SharedKey = Exclude<keyof GivenServerConfig, 'dialect' | 'epoch' | 'starts_uninitialized'>

/** The server settings that scenario files and the configuration file of `serve` have in common. */
export const serverShape: { readonly [K in SharedKey]: z.ZodType<GivenServerConfig[K]> } = {
  replication: replication.optional().describe("Vault's replication stanza."),
  disable_performance_standby: z
    .boolean()
    .optional()
    .describe('If true, standbys forward every request to the active node, including reads.'),
  listener: listener.optional().describe('OpenBao: options of the listener stanza.'),
  disable_standby_reads: z
    .boolean()
    .optional()
    .describe('OpenBao: if true, standbys forward every request to the active node, including reads.'),
  disable_ssct_tokens: z
    .boolean()
    .optional()
    .describe('OpenBao: if true, service tokens do not contain the index of their creation. Default true.'),
  switches: switches
    .optional()
    .describe('Switches, which choose between possible behaviors where Vault is closed source or its versions differ.'),
  default_lease_ttl: limit(
    DEFAULT_SERVER_CONFIG.default_lease_ttl,
    'The TTL of a token that is created without a TTL.',
  ),
  max_lease_ttl: limit(DEFAULT_SERVER_CONFIG.max_lease_ttl, 'Maximum TTL of tokens.'),
  max_request_duration: limit(DEFAULT_SERVER_CONFIG.max_request_duration, 'Timeout of a request.'),
  election_timeout: limit(
    DEFAULT_SERVER_CONFIG.election_timeout,
    "Raft's election timeout. A crash of the active node stops writes for about twice this time. A live cluster needs at least 500ms.",
  ),
  enable_unauthenticated_access: z
    .array(z.enum(UNAUTHENTICATED_ACCESS))
    .optional()
    .describe('Operations to allow without a token, such as `rekey`. Since Vault 2.0, they otherwise require one.'),
  max_writes_per_second: z
    .int()
    .min(1)
    .max(WRITE_RATE_MAX)
    .nullable()
    .optional()
    .describe('Write overload protection: client writes beyond this limit get a 503. Default: no limit.'),
  allow_audit_log_prefixing: z
    .boolean()
    .optional()
    .describe('If true, audit devices accept the option `prefix`. Default false.'),
  enable_response_header_hostname: z
    .boolean()
    .optional()
    .describe('If true, responses have the header X-Vault-Hostname, which names the node that responded.'),
  enable_response_header_raft_node_id: z
    .boolean()
    .optional()
    .describe(
      'If true, responses have the header X-Vault-Raft-Node-ID, which names the node that responded. It has no effect with Consul storage.',
    ),
  version: z
    .string()
    .refine((version) => parseVersion(version) !== null, {
      error: ({ input }) => `must be a version number such as 1.19.0+ent, not ${JSON.stringify(input)}`,
    })
    .optional()
    .describe(
      'The server version that sys/health reports, as a quoted string such as "1.19.0+ent". The server runs without the features that this version lacks.',
    ),
}

export function serverConfig(given: GivenServerConfig): ServerConfig {
  const { disable_standby_reads: forwardsReads, disable_ssct_tokens: hasPlainTokens, ...rest } = given
  const defaults = DEFAULT_SERVER_CONFIGS[given.dialect ?? 'vault']
  const tokens: Given<Switches> =
    hasPlainTokens === undefined ? {} : { consistent_tokens: hasPlainTokens ? 'off' : 'on' }
  return withDefaults(defaults, {
    ...rest,
    disable_performance_standby: forwardsReads ?? given.disable_performance_standby,
    replication: withDefaults(defaults.replication, given.replication ?? {}),
    listener: withDefaults(defaults.listener, given.listener ?? {}),
    switches: withDefaults<Switches>(defaults.switches, { ...given.switches, ...tokens }),
  })
}

function withDefaults<T extends object>(defaults: T, given: Given<T>): T {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined)
  // Avoid a spread here. V8 changes the shape of a spread object after some calls, and would then recompile the node's
  // code.
  return Object.assign({}, defaults, Object.fromEntries(entries))
}

/** The parsed `server` section of a scenario. */
export interface ServerSettings {
  readonly config: GivenServerConfig
  readonly serviceTime: ServiceTimes
}

const NO_SERVICE_TIME: ServiceTimes = { read: micros(0), write: micros(0), login: micros(0) }

export const DEFAULT_SERVER_SETTINGS: ServerSettings = { config: {}, serviceTime: NO_SERVICE_TIME }

const serviceTime = duration.optional().describe('Time for one request. Default 0s.')

export const serverSettings: z.ZodType<ServerSettings> = strictObject({
  ...serverShape,
  epoch: z
    .int()
    .min(0)
    .optional()
    .describe(
      'The index epoch in which the cluster starts, as if after that many DR promotions. Tokens that `given` creates have epoch 0.',
    ),
  service_time: strictObject({ read: serviceTime, write: serviceTime, login: serviceTime })
    .optional()
    .describe(
      'How long a simulated node takes to process one `read`, `write` or `login`. A live cluster ignores this key.',
    ),
}).transform((raw): ServerSettings => {
  const { service_time: times, ...rest } = raw
  return { config: rest, serviceTime: withDefaults(NO_SERVICE_TIME, times ?? {}) }
})
