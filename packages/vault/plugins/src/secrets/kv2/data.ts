/**
 * `data/:path`: reads, writes, patches and deletes a secret (docs/vault/secrets.md#kv2).
 *
 * Invariant: a version's data is written before the metadata that names it, and old versions are pruned last, so a
 * standby between these writes can read every version that its metadata shows as readable.
 */

import {
  clampMicros,
  isJsonObject,
  MICROS_PER_SECOND,
  type JsonObject,
  type JsonValue,
  type Micros,
} from '@fourtwelve/protocol'
import { weakInt } from '@fourtwelve/vault-sdk/formats'
import {
  entrySizeError,
  errorOutcome,
  fieldsOf,
  readInt,
  readMap,
  readString,
  wrappedErrorOutcome,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { describeVersions, sendKvEvent, type KvEventType } from './kv-events.ts'
import { readKv2Config, DELETE_VERSION_AFTER_DISABLED, type Kv2Config } from './config.ts'
import { DATA_MISSING, readVersion, versionData, versionFields } from './read-version.ts'
import {
  emptyMetadata,
  isGone,
  metadataKey,
  metadataOf,
  secretPath,
  versionKey,
  type SecretMetadata,
  type SecretVersion,
  type VersionMetadata,
} from './secret-metadata.ts'

const DATA_FIELDS = { options: readMap, data: readMap } as const

export const DATA: PathSpec = {
  path: 'data/:path*',
  // The path of a secret never ends in a slash.
  except: /\/$/,
  fields: { path: readString, version: readInt, ...DATA_FIELDS },
  exists: (context) => metadataOf(context) !== undefined,
  operations: {
    read: { on: 'any', handle: (context) => readVersion(context, 'data', (data) => data) },
    write: { on: 'active', handle: write },
    patch: { on: 'active', handle: patch },
    delete: { on: 'active', handle: remove },
  },
}

function write(context: PluginContext): Outcome {
  const { data, options } = fieldsOf(context.data, DATA_FIELDS)
  if (data === undefined) return errorOutcome(400, 'no data provided')
  const config = readKv2Config(context)
  const before = metadataOf(context) ?? emptyMetadata(context.now)
  // Vault stores an explicit null as it is.
  const stored = context.data['data'] === null ? null : data
  return checkAndSet(options, config, before) ?? writeVersion(context, before, config, stored, 'kv-v2/data-write')
}

function patch(context: PluginContext): Outcome {
  const { data, options } = fieldsOf(context.data, DATA_FIELDS)
  if (data === undefined) return errorOutcome(400, 'no data provided')
  const before = metadataOf(context)
  if (before === undefined) return NOTHING_TO_PATCH
  const config = readKv2Config(context)
  const stale = checkAndSet(options, config, before)
  if (stale !== null) return stale
  const current = before.versions[before.currentVersion]
  if (current === undefined) return NOTHING_TO_PATCH
  if (isGone(current, context.now)) {
    return { kind: 'missing', data: versionFields(before, before.currentVersion, current) }
  }
  const target = versionData(context, before.currentVersion)
  if (target === undefined) return DATA_MISSING
  if (target === null) return wrappedErrorOutcome(500, 'resource does not exist')
  return writeVersion(context, before, config, mergePatch(target, data), 'kv-v2/data-patch')
}

/** Vault returns no body here. */
const NOTHING_TO_PATCH: Outcome = { kind: 'plain', status: 404, body: null }

function remove(context: PluginContext): Outcome {
  const before = metadataOf(context)
  const current = before?.versions[before.currentVersion]
  if (before === undefined || current === undefined || isGone(current, context.now)) return { kind: 'done' }
  const versions = { ...before.versions, [before.currentVersion]: { ...current, deletionTime: context.now } }
  context.storage.put(metadataKey(secretPath(context)), { ...before, versions })
  sendKvEvent(context, 'kv-v2/data-delete', undefined, describeVersions(before))
  return { kind: 'done' }
}

/** JSON merge patch (RFC 7396): null removes a field, objects are merged, anything else replaces the value. */
export function mergePatch(target: JsonObject, patch: JsonObject): JsonObject {
  // A map allows any name, even `__proto__`.
  const merged = new Map<string, JsonValue>(Object.entries(target))
  for (const [field, value] of Object.entries(patch)) {
    const before = merged.get(field)
    if (value === null) merged.delete(field)
    else merged.set(field, isJsonObject(value) ? mergePatch(isJsonObject(before) ? before : {}, value) : value)
  }
  return Object.fromEntries(merged)
}

/** The number of versions that are kept if neither the secret nor the mount sets a limit. */
const DEFAULT_MAX_VERSIONS = 10

/** Check-and-set: `options.cas` must be the current version, 0 for a new secret. Null when the write may proceed. */
function checkAndSet(options: JsonObject | undefined, config: Kv2Config, metadata: SecretMetadata): Outcome | null {
  const cas = options?.['cas']
  if (cas === undefined) {
    const required = config.casRequired || metadata.casRequired
    return required ? errorOutcome(400, 'check-and-set parameter required for this call') : null
  }
  const wanted = weakInt('', cas)
  if ('error' in wanted) return errorOutcome(400, 'error parsing check-and-set parameter')
  return wanted.value === metadata.currentVersion
    ? null
    : errorOutcome(400, 'check-and-set parameter did not match the current version')
}

function writeVersion(
  context: PluginContext,
  before: SecretMetadata,
  config: Kv2Config,
  data: JsonObject | null,
  eventType: KvEventType,
): Outcome {
  const tooLarge = entrySizeError(data)
  if (tooLarge !== null) return wrappedErrorOutcome(500, tooLarge)
  const { now } = context
  const path = secretPath(context)
  const number = before.currentVersion + 1
  const added: VersionMetadata = { createdTime: now, deletionTime: deletionTime(now, config, before), destroyed: false }
  const { after, pruneFrom } = withVersion(before, number, added, config)
  const version: SecretVersion = { data }
  context.storage.put(versionKey(path, number), version)
  context.storage.put(metadataKey(path), after)
  prune(context, path, pruneFrom)
  sendKvEvent(context, eventType, context.path, describeVersions(after))
  return { kind: 'data', data: versionFields(after, number, added) }
}

/**
 * When a version that is created now will be deleted: by the secret's setting or the mount's, whichever is shorter.
 * Null: never.
 */
export function deletionTime(now: Micros, config: Kv2Config, metadata: SecretMetadata): Micros | null {
  if (config.deleteVersionAfter === DELETE_VERSION_AFTER_DISABLED) return null
  const given = [config.deleteVersionAfter, metadata.deleteVersionAfter].filter((seconds) => seconds > 0)
  return given.length === 0 ? null : clampMicros(now + Math.min(...given) * MICROS_PER_SECOND)
}

/**
 * Adds a version to the metadata. `pruneFrom` is the newest version that is no longer kept, or 0 if none is dropped.
 */
function withVersion(
  before: SecretMetadata,
  number: number,
  added: VersionMetadata,
  config: Kv2Config,
): { readonly after: SecretMetadata; readonly pruneFrom: number } {
  const kept = Math.max(before.maxVersions, config.maxVersions) || DEFAULT_MAX_VERSIONS
  const full = number - before.oldestVersion >= kept
  const pruneFrom = full ? number - kept : 0
  const versions: Record<string, VersionMetadata> = {}
  for (let version = Math.max(before.oldestVersion, pruneFrom + 1); version < number; version++) {
    const metadata = before.versions[version]
    if (metadata !== undefined) versions[version] = metadata
  }
  versions[number] = added
  const after: SecretMetadata = {
    ...before,
    currentVersion: number,
    oldestVersion: full ? pruneFrom + 1 : before.oldestVersion,
    updatedTime: added.createdTime,
    versions,
  }
  return { after, pruneFrom }
}

/** Deletes the data of `newest` and of the versions before it, down to the first that is missing. */
function prune(context: PluginContext, path: string, newest: number): void {
  let oldest = newest + 1
  while (oldest > 1 && context.storage.has(versionKey(path, oldest - 1))) oldest -= 1
  for (let version = oldest; version <= newest; version++) context.storage.put(versionKey(path, version), null)
}
