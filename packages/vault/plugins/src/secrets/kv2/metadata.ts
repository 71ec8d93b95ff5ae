/**
 * `metadata/:path`: the versions and settings of a secret, lists of secrets, and their deletion
 * (docs/vault/secrets.md#kv2).
 */

import { utf8, type JsonObject } from '@fourtwelve/protocol'
import { errorList, goDuration, goQuote, rfc3339Nano, weakString, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readBool,
  readInt,
  readMap,
  readSeconds,
  readString,
  uint32,
  withTrailingSlash,
  wrappedErrorOutcome,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { sendKvEvent, type KvEventType } from './kv-events.ts'
import { readKv2Config } from './config.ts'
import { unlessRoot } from './invalid-path.ts'
import {
  emptyMetadata,
  METADATA_PREFIX,
  metadataKey,
  metadataOf,
  secretPath,
  versionKey,
  type SecretMetadata,
  type VersionMetadata,
} from './secret-metadata.ts'

const SETTINGS = {
  max_versions: readInt,
  cas_required: readBool,
  delete_version_after: readSeconds,
  custom_metadata: readMap,
} as const

export const METADATA: PathSpec = {
  path: 'metadata/:path*',
  fields: { path: readString, ...SETTINGS },
  exists: (context) => metadataOf(context) !== undefined,
  operations: {
    read: { on: 'any', handle: unlessRoot('get', read) },
    list: { on: 'any', handle: list },
    write: { on: 'active', handle: unlessRoot('put', write) },
    patch: { on: 'active', handle: unlessRoot('patch', patch) },
    delete: { on: 'active', handle: unlessRoot('delete', remove) },
  },
}

function read(context: PluginContext): Outcome {
  const metadata = metadataOf(context)
  if (metadata === undefined) return { kind: 'missing' }
  const versions = Object.entries(metadata.versions).map(([number, version]) => [number, shown(version)] as const)
  const data: JsonObject = {
    cas_required: metadata.casRequired,
    created_time: rfc3339Nano(metadata.createdTime),
    current_version: metadata.currentVersion,
    custom_metadata: metadata.customMetadata,
    delete_version_after: goDuration(metadata.deleteVersionAfter),
    max_versions: metadata.maxVersions,
    oldest_version: metadata.oldestVersion,
    updated_time: rfc3339Nano(metadata.updatedTime),
    versions: Object.fromEntries(versions),
  }
  return { kind: 'data', data }
}

const shown = (version: VersionMetadata): JsonObject => ({
  created_time: rfc3339Nano(version.createdTime),
  deletion_time: version.deletionTime === null ? '' : rfc3339Nano(version.deletionTime),
  destroyed: version.destroyed,
})

function list(context: PluginContext): Outcome {
  const folder = METADATA_PREFIX + withTrailingSlash(secretPath(context))
  return { kind: 'keys', keys: context.storage.list(folder) }
}

function write(context: PluginContext): Outcome {
  const before = metadataOf(context) ?? emptyMetadata(context.now)
  const settings = readSettings(context, before, (given) => readCustomMetadata(given))
  if ('error' in settings) return errorOutcome(400, settings.error)
  return settings.value === null ? { kind: 'done' } : writeSettings(context, settings.value, 'kv-v2/metadata-write')
}

/** Custom metadata is merged: a null value removes its key, and `custom_metadata: null` removes all keys. */
function patch(context: PluginContext): Outcome {
  const before = metadataOf(context)
  const settings = readSettings(context, before ?? emptyMetadata(context.now), (given, custom) => {
    if (context.data['custom_metadata'] === null) return { value: {} }
    const added = readCustomMetadata(Object.fromEntries(Object.entries(given).filter(([, value]) => value !== null)))
    if ('error' in added) return added
    const merged = Object.entries({ ...custom, ...added.value })
    return { value: Object.fromEntries(merged.filter(([key]) => given[key] !== null)) }
  })
  if ('error' in settings) return errorOutcome(400, settings.error)
  if (before === undefined) return { kind: 'plain', status: 404, body: null }
  return patchError(context) ?? writeSettings(context, settings.value ?? before, 'kv-v2/metadata-patch')
}

/** A write converts wrong types. A patch does not, and fails when Vault reads its own result. */
function patchError(context: PluginContext): Outcome | null {
  const { custom_metadata = {}, max_versions = 0 } = fieldsOf(context.data, SETTINGS)
  const rejected = (value: string, field: string): Outcome =>
    wrappedErrorOutcome(500, `json: cannot unmarshal ${value} into Go struct field KeyMetadata.${field}`)
  if (max_versions !== uint32(max_versions)) return rejected(`number ${max_versions}`, 'max_versions of type uint32')
  const wrong = Object.values(custom_metadata).find((value) => value !== null && typeof value !== 'string')
  if (wrong === undefined) return null
  return rejected(typeof wrong === 'boolean' ? 'bool' : 'number', 'custom_metadata of type string')
}

type CustomMetadata = SecretMetadata['customMetadata']

/** Applies the request's settings to the metadata. The value is null if the request has no settings. */
function readSettings(
  context: PluginContext,
  before: SecretMetadata,
  readCustom: (given: JsonObject, custom: CustomMetadata) => Result<Readonly<Record<string, string>>>,
): Result<SecretMetadata | null> {
  const given = fieldsOf(context.data, SETTINGS)
  if (Object.values(given).every((value) => value === undefined)) return { value: null }
  let { customMetadata } = before
  if (given.custom_metadata !== undefined) {
    const custom = readCustom(given.custom_metadata, before.customMetadata)
    if ('error' in custom) return custom
    customMetadata = Object.keys(custom.value).length === 0 ? null : custom.value
  }
  const after: SecretMetadata = {
    ...before,
    maxVersions: given.max_versions === undefined ? before.maxVersions : uint32(given.max_versions),
    casRequired: given.cas_required ?? before.casRequired,
    deleteVersionAfter: given.delete_version_after ?? before.deleteVersionAfter,
    customMetadata,
  }
  return { value: after }
}

function writeSettings(context: PluginContext, after: SecretMetadata, eventType: KvEventType): Outcome {
  context.storage.put(metadataKey(secretPath(context)), after)
  sendKvEvent(context, eventType, context.path)
  const { cas_required } = fieldsOf(context.data, SETTINGS)
  const isIgnored = cas_required === false && readKv2Config(context).casRequired
  return isIgnored ? { kind: 'done', warnings: [CAS_MANDATED] } : { kind: 'done' }
}

const CAS_MANDATED = '"cas_required" set to false, but is mandated by backend config. This value will be ignored.'

function remove(context: PluginContext): Outcome {
  const metadata = metadataOf(context)
  if (metadata === undefined) return { kind: 'done' }
  const path = secretPath(context)
  for (const version of Object.keys(metadata.versions)) {
    context.storage.put(versionKey(path, Number(version)), null)
  }
  context.storage.put(metadataKey(path), null)
  sendKvEvent(context, 'kv-v2/metadata-delete')
  return { kind: 'done' }
}

const MAX_KEYS = 64
/** The key's length is counted in bytes. */
const MAX_KEY_LENGTH = 128
/** The value's length is counted in bytes. */
const MAX_VALUE_LENGTH = 512

const FAILED = 'custom_metadata validation failed'

/** An error is the whole text of a 400. */
function readCustomMetadata(raw: JsonObject): Result<Readonly<Record<string, string>>> {
  const texts = new Map<string, string>()
  for (const [key, value] of Object.entries(raw)) {
    const text = weakString('', value)
    if ('error' in text) return { error: `${FAILED}: ${text.error}` }
    texts.set(key, text.value)
  }
  if (texts.size > MAX_KEYS) {
    return { error: errorList(`${FAILED}: payload must contain at most ${MAX_KEYS} keys, provided ${texts.size}`) }
  }
  const errors = [...texts].flatMap(([key, value]) => errorsOf(key, value))
  return errors.length === 0 ? { value: Object.fromEntries(texts) } : { error: errorList(...errors) }
}

function errorsOf(key: string, value: string): readonly string[] {
  const errors: string[] = []
  const keyLength = utf8(key).length
  if (keyLength === 0 || keyLength > MAX_KEY_LENGTH) {
    const rule = `must be 0 < len(key) <= ${MAX_KEY_LENGTH}`
    errors.push(`${FAILED}: length of key ${goQuote(key)} is ${keyLength} but ${rule}`)
  }
  const valueLength = utf8(value).length
  if (valueLength === 0 || valueLength > MAX_VALUE_LENGTH) {
    const rule = `must be 0 < len(value) <= ${MAX_VALUE_LENGTH}`
    errors.push(`${FAILED}: length of value for key ${goQuote(key)} is ${valueLength} but ${rule}`)
  }
  if (!isPrintable(key)) errors.push(`${FAILED}: key ${goQuote(key)} (${key}) contains unprintable characters`)
  if (!isPrintable(value)) errors.push(`${FAILED}: value for key ${goQuote(key)} contains unprintable characters`)
  return errors
}

/** Follows Go's rules, which reject control characters, format characters, and all spaces except the ASCII space. */
const isPrintable = (text: string): boolean => !/[\p{C}\p{Zl}\p{Zp}]|(?! )\p{Zs}/u.test(text)
