/**
 * Reads and changes the settings of a mount: `tune` below `sys/mounts` and `sys/auth` (docs/vault/system.md#mounts).
 */

import { dialectOf, type JsonObject } from '@fourtwelve/protocol'
import { parseInt64, validateVersion, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readMap,
  readPairs,
  readString,
  withoutEffect,
  type ErrorResult,
  type FieldTable,
} from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../backend/context.ts'
import { viewMount } from '../backend/storage-view.ts'
import type { Outcome } from '../messages/outcome.ts'
import { isAuthMount, isTokenStore, mountOver, type Mount } from '../mounts/mount.ts'
import { writeBatch } from '../state/turn.ts'
import { mountKey, mountPrefix } from '../storage/keys.ts'
import { limitsOf } from '../tokens/ttl.ts'
import { tuneLockout } from './locked-users.ts'
import { shownConfig, shownLockout } from './mount-info.ts'
import {
  BUILT_IN_ONLY,
  readLeaseTtl,
  readShownSettings,
  readTokenType,
  SHOWN_FIELDS,
  UNSTORED_FIELDS,
  withoutEmpty,
} from './mount-settings.ts'

const FIELDS = {
  path: readString,
  default_lease_ttl: readString,
  max_lease_ttl: readString,
  description: readString,
  options: readPairs,
  token_type: readString,
  plugin_version: withoutEffect(readString, BUILT_IN_ONLY),
  user_lockout_config: readMap,
} as const

export const TUNE_FIELDS: FieldTable = { ...FIELDS, ...SHOWN_FIELDS, ...UNSTORED_FIELDS }

const UNTUNABLE_PATHS: readonly string[] = ['cubbyhole/', 'sys/', 'audit/', 'identity/']

/** Returns a mount's settings, with the server's TTLs where the mount has none. `path` ends in `/`. */
export function readTune(context: RequestContext, path: string): Outcome {
  const { node } = context.turn
  const mount = mountOver(node, context.mount.namespace + path)
  if (mount === undefined) return errorOutcome(400, `cannot fetch sysview for path "${path}"`)
  const { defaultTtl, maxTtl } = limitsOf(node.config, mount)
  const data: JsonObject = {
    ...shownConfig(mount, defaultTtl, maxTtl),
    ...shownLockout(mount),
    description: mount.description,
    ...(mount.config?.['external_entropy_access'] === true ? { external_entropy_access: true } : {}),
    ...(mount.options !== null && Object.keys(mount.options).length > 0 ? { options: mount.options } : {}),
  }
  return { kind: 'data', data }
}

export function writeTune(context: RequestContext, path: string): Outcome {
  if (UNTUNABLE_PATHS.some((untunable) => path.startsWith(untunable))) return errorOutcome(400, `cannot tune "${path}"`)
  const mount = mountOver(context.turn.node, context.mount.namespace + path)
  if (mount === undefined) return errorOutcome(400, `tune of path "${path}" failed: no mount entry found`)
  // OpenBao stores a mount once, at the end of a valid request, and also if nothing has changed.
  const storesOnce = dialectOf(context.turn.node.config).name === 'openbao'
  let tuned = mount
  for (const tune of STEPS) {
    const next = tune(context.data, tuned)
    if ('error' in next) {
      if (tuned !== mount && !storesOnce) store(context, tuned)
      return 'status' in next ? next : errorOutcome(400, next.error)
    }
    if (Object.keys(next.value).length > 0) tuned = { ...tuned, ...next.value }
  }
  if (tuned === mount && !storesOnce) return { kind: 'done' }
  return versionOf(tuned) > versionOf(mount) ? upgrade(context, mount, tuned) : store(context, tuned)
}

type TuneStep = (data: JsonObject, mount: Mount) => Result<Partial<Mount>> | ErrorResult

/** Vault stores the settings one after another, so those before an invalid one are changed despite the error. */
const STEPS: readonly TuneStep[] = [
  readTtlChanges,
  readLockoutChange,
  readDescriptionChange,
  checkPluginVersion,
  readConfigChange('audit_non_hmac_request_keys', 'audit_non_hmac_response_keys'),
  readConfigChange('listing_visibility'),
  readTokenTypeChange,
  readConfigChange('passthrough_request_headers', 'allowed_response_headers'),
  (data, mount) => (isAuthMount(mount) ? { value: {} } : readConfigChange('allowed_managed_keys')(data, mount)),
  (data, mount) => changeOptions(fieldsOf(data, FIELDS).options ?? {}, mount),
]

function store(context: RequestContext, tuned: Mount): Outcome {
  put(context, mountKey(tuned.path), tuned)
  return { kind: 'done' }
}

/**
 * Stores the mount and its converted secrets as one entry, so no node ever has a part of them. In Vault, the mount
 * returns 400 meanwhile (docs/vault/secrets.md#kv-upgrade).
 */
function upgrade({ turn, request }: RequestContext, before: Mount, tuned: Mount): Outcome {
  const engine = turn.node.catalog.secret.find(({ type }) => type === tuned.type)
  const converted = engine?.upgrade?.(viewMount(turn.node.store, tuned), turn.now) ?? { value: [] }
  if ('error' in converted) return errorOutcome(400, converted.error)
  const changes = converted.value.map(({ key, value }) => ({ key: mountPrefix(tuned) + key, value }))
  writeBatch(turn, request.id, [{ key: mountKey(tuned.path), value: tuned }, ...changes])
  const versions = `from version ${versionOf(before)} to version ${versionOf(tuned)}`
  const pause = 'This mount will be unavailable for a brief period and will resume service shortly.'
  return { kind: 'done', warnings: [`Upgrading mount ${versions}. ${pause}`] }
}

/** Returns 0 for a mount that was enabled without the option `version`. */
const versionOf = ({ options }: Mount): number => Number(options?.['version'] ?? 0)

function readLockoutChange(data: JsonObject, mount: Mount): ReturnType<TuneStep> {
  const { user_lockout_config: given = {} } = fieldsOf(data, FIELDS)
  if (Object.keys(given).length === 0) return { value: {} }
  const lockout = tuneLockout(given, mount)
  return 'error' in lockout ? lockout : { value: { lockout } }
}

function readDescriptionChange(data: JsonObject): Result<Partial<Mount>> {
  const { description } = fieldsOf(data, FIELDS)
  return { value: description === undefined ? {} : { description } }
}

function checkPluginVersion(data: JsonObject): Result<Partial<Mount>> {
  const { plugin_version: version } = fieldsOf(data, FIELDS)
  const error = version === undefined ? null : validateVersion(version)
  return error === null ? { value: {} } : { error }
}

function readConfigChange(...names: readonly string[]): TuneStep {
  return (data, mount) => {
    const settings = readShownSettings(
      Object.fromEntries(Object.entries(data).filter(([name]) => names.includes(name))),
    )
    if ('error' in settings) return settings
    const isChanged = Object.keys(settings.value).length > 0
    return { value: isChanged ? { config: withoutEmpty({ ...mount.config, ...settings.value }) } : {} }
  }
}

function readTtlChanges(data: JsonObject, mount: Mount): Result<Partial<Mount>> {
  const given = fieldsOf(data, FIELDS)
  const newDefault = readLeaseTtl(given.default_lease_ttl)
  if ('error' in newDefault) return newDefault
  const newMax = readLeaseTtl(given.max_lease_ttl)
  if ('error' in newMax) return newMax
  const defaultLeaseTtl = newDefault.value ?? mount.defaultLeaseTtl
  const maxLeaseTtl = newMax.value ?? mount.maxLeaseTtl
  if (defaultLeaseTtl === mount.defaultLeaseTtl && maxLeaseTtl === mount.maxLeaseTtl) return { value: {} }
  if (defaultLeaseTtl !== 0 && maxLeaseTtl !== 0 && maxLeaseTtl < defaultLeaseTtl) {
    const why = `would be less than backend default lease TTL of ${defaultLeaseTtl}`
    return { error: `backend max lease TTL of ${maxLeaseTtl} ${why}` }
  }
  return { value: { defaultLeaseTtl, maxLeaseTtl } }
}

function readTokenTypeChange(data: JsonObject, mount: Mount): Result<Partial<Mount>> {
  if (data['token_type'] === undefined || data['token_type'] === null) return { value: {} }
  if (!isAuthMount(mount)) return { error: "'token_type' can only be modified on auth mounts" }
  if (isTokenStore(mount)) return { error: "'token_type' cannot be set for 'token' or 'ns_token' auth mounts" }
  const type = readTokenType(data)
  if ('error' in type) return type
  return { value: type.value === undefined ? {} : { tokenType: type.value } }
}

/** Merges the options; an empty one is removed. */
function changeOptions(given: Readonly<Record<string, string>>, mount: Mount): Result<Partial<Mount>> {
  if (Object.keys(given).length === 0) return { value: {} }
  const wanted = given['version']
  if (wanted !== undefined) {
    const version = parseInt64(wanted || '0')
    if ('error' in version) return { error: `unable to parse options: ${version.error}` }
    if (version.value !== 1 && version.value !== 2) return { error: `invalid version provided: ${version.value}` }
    if (version.value < versionOf(mount)) return { error: `cannot downgrade mount from version ${versionOf(mount)}` }
  }
  const kept = Object.entries({ ...mount.options, ...given }).filter(([, value]) => value !== '')
  return { value: { options: Object.fromEntries(kept) } }
}
