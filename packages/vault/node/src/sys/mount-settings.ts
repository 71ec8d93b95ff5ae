/** Reads the settings of a mount from a request: `config` of a new mount, or the fields of `tune`. */

import { wholeSeconds, type JsonObject, type JsonValue, type ServerConfig } from '@fourtwelve/protocol'
import { goText, parseSeconds, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  quietly,
  readBool,
  readString,
  readStringList,
  withoutEffect,
  type FieldTable,
  type NoEffect,
} from '@fourtwelve/vault-sdk'
import type { Mount } from '../mounts/mount.ts'

export interface MountTtls {
  /** Both TTLs are in seconds, and 0 selects the server's setting. */
  readonly defaultLeaseTtl: number
  readonly maxLeaseTtl: number
}

const LISTS = [
  'allowed_managed_keys',
  'allowed_response_headers',
  'audit_non_hmac_request_keys',
  'audit_non_hmac_response_keys',
  'passthrough_request_headers',
] as const
const VISIBILITIES: ReadonlySet<string> = new Set(['', 'hidden', 'unauth'])

const TOKEN_TYPES: ReadonlyMap<string, Mount['tokenType']> = new Map([
  ['', 'default-service'],
  ['default-service', 'default-service'],
  ['default-batch', 'default-batch'],
  ['service', 'service'],
  ['batch', 'batch'],
])

const TEXTS = ['default_lease_ttl', 'listing_visibility', 'max_lease_ttl', 'plugin_version', 'token_type']

/** Whether Vault can decode the settings in `config`. It converts fewer types there than in other fields. */
export function hasRightTypes(config: JsonObject): boolean {
  const isText = (value: JsonValue): boolean => typeof value === 'string' || typeof value === 'number'
  const isList = (value: JsonValue): boolean =>
    typeof value === 'string' || (Array.isArray(value) && value.every((item: JsonValue) => isText(item)))
  const given = (name: string): JsonValue => config[name] ?? null
  return (
    TEXTS.every((name) => given(name) === null || isText(given(name))) &&
    LISTS.every((name) => given(name) === null || isList(given(name))) &&
    typeof (given('force_no_cache') ?? false) === 'boolean'
  )
}

/**
 * Reads a TTL in seconds. `system` gives 0, and a missing value gives undefined. An error is only a part of the text of
 * a 400.
 */
export function readLeaseTtl(raw: JsonValue | undefined): Result<number | undefined> {
  if (raw === undefined || raw === null || raw === '') return { value: undefined }
  return raw === 'system' ? { value: 0 } : parseSeconds(raw)
}

/** Reads the TTLs of a new mount, with the error texts of `sys/mounts` (docs/vault/system.md#mounts). */
export function readNewTtls(config: JsonObject, server: ServerConfig): Result<MountTtls> {
  const read = { default: readLeaseTtl(config['default_lease_ttl']), max: readLeaseTtl(config['max_lease_ttl']) }
  for (const which of ['default', 'max'] as const) {
    const ttl = read[which]
    const given = goText(config[`${which}_lease_ttl`] ?? null)
    if ('error' in ttl) return { error: `unable to parse ${which} TTL of ${given}: ${ttl.error}` }
  }
  const defaultLeaseTtl = 'value' in read.default ? (read.default.value ?? 0) : 0
  const maxLeaseTtl = 'value' in read.max ? (read.max.value ?? 0) : 0
  const systemMax = wholeSeconds(server.max_lease_ttl)
  if (maxLeaseTtl !== 0 && defaultLeaseTtl > maxLeaseTtl) {
    return { error: 'given default lease TTL greater than given max lease TTL' }
  }
  if (maxLeaseTtl === 0 && defaultLeaseTtl > systemMax) {
    return { error: `given default lease TTL greater than system max lease TTL of ${systemMax}` }
  }
  return { value: { defaultLeaseTtl, maxLeaseTtl } }
}

export const BUILT_IN_ONLY: NoEffect = quietly('every plugin is built in, and has one version')
export const NO_HSM: NoEffect = quietly('there is no HSM or KMS')
const NO_HEADERS: NoEffect = quietly('no plugin reads or sets headers')
const NO_IDENTITY_TOKENS: NoEffect = quietly('no plugin asks for an identity token')
const NO_DELEGATION: NoEffect = quietly('no plugin delegates a login')
const NO_TRIMMING: NoEffect = { instead: 'a write to a path that ends in a slash is refused' }

/** `tune` accepts these fields, but does not store them. */
export const UNSTORED_FIELDS: FieldTable = {
  identity_token_key: withoutEffect(readString, NO_IDENTITY_TOKENS),
  delegated_auth_accessors: withoutEffect(readStringList, NO_DELEGATION),
  trim_request_trailing_slashes: withoutEffect(readBool, NO_TRIMMING),
}

/** The keys in `config` of a new mount that have no effect. */
export const CONFIG_WITHOUT_EFFECT: Readonly<Record<string, NoEffect>> = {
  allowed_managed_keys: NO_HSM,
  allowed_response_headers: NO_HEADERS,
  passthrough_request_headers: NO_HEADERS,
  force_no_cache: quietly('storage has no cache'),
  plugin_name: BUILT_IN_ONLY,
  plugin_version: BUILT_IN_ONLY,
  identity_token_key: NO_IDENTITY_TOKENS,
  delegated_auth_accessors: NO_DELEGATION,
  trim_request_trailing_slashes: NO_TRIMMING,
  user_lockout_config: { instead: 'only a tune sets it, as in Vault' },
}

/** The fields that `readShownSettings` reads. */
export const SHOWN_FIELDS: FieldTable = {
  ...Object.fromEntries(
    LISTS.map((name) => {
      const mark = CONFIG_WITHOUT_EFFECT[name]
      return [name, mark === undefined ? readStringList : withoutEffect(readStringList, mark)]
    }),
  ),
  listing_visibility: readString,
}

/** The value is undefined if the request has no `token_type`. */
export function readTokenType(data: JsonObject): Result<Mount['tokenType'] | undefined> {
  const given = data['token_type']
  if (given === undefined || given === null) return { value: undefined }
  const type = TOKEN_TYPES.get(goText(given))
  return type === undefined ? { error: "invalid value for 'token_type'" } : { value: type }
}

/** Reads the list settings and `listing_visibility`, which are stored in the mount's `config`. */
export function readShownSettings(data: JsonObject): Result<JsonObject> {
  const settings: Record<string, JsonValue> = {}
  for (const name of LISTS) {
    const list = readStringList(data, name)
    if ('error' in list) return list
    if (list.value !== undefined) settings[name] = list.value
  }
  const visibility = data['listing_visibility']
  if (typeof visibility === 'string') {
    if (!VISIBILITIES.has(visibility)) return { error: `invalid listing_visibility ${visibility}` }
    settings['listing_visibility'] = visibility
  }
  return { value: settings }
}

/** Removes empty strings and lists, because Vault does not show them. */
export const withoutEmpty = (settings: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(settings).filter(([, value]) => value !== '' && !(Array.isArray(value) && value.length === 0)),
  )
