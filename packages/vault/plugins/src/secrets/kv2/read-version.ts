/**
 * Reads one version of a secret: with its data, or for `subkeys/:path` with its fields alone
 * (docs/vault/secrets.md#kv2).
 */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  fieldsOf,
  readInt,
  readString,
  wrappedErrorOutcome,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import {
  isGone,
  metadataOf,
  secretPath,
  versionKey,
  type SecretMetadata,
  type VersionMetadata,
} from './secret-metadata.ts'

/** Returns the fields that describe a version. They are the response to a write, and the `metadata` of a read. */
export const versionFields = (metadata: SecretMetadata, number: number, version: VersionMetadata): JsonObject => ({
  created_time: rfc3339Nano(version.createdTime),
  custom_metadata: metadata.customMetadata,
  deletion_time: version.deletionTime === null ? '' : rfc3339Nano(version.deletionTime),
  destroyed: version.destroyed,
  version: number,
})

/**
 * Reads the version in `?version=`, or the current one, and returns `show(data)` under the key `field`. A deleted or
 * destroyed version gets a 404 with its metadata, and null in `field`.
 */
export function readVersion(context: PluginContext, field: string, show: (data: JsonObject) => JsonObject): Outcome {
  const { version: wanted = 0 } = fieldsOf(context.data, { version: readInt })
  const metadata = metadataOf(context)
  if (metadata === undefined) return { kind: 'missing' }
  const number = wanted > 0 ? wanted : metadata.currentVersion
  const version = metadata.versions[number]
  if (version === undefined) return { kind: 'missing' }
  const known = versionFields(metadata, number, version)
  if (isGone(version, context.now)) return { kind: 'missing', data: { [field]: null, metadata: known } }
  const data = versionData(context, number)
  return data === undefined
    ? DATA_MISSING
    : { kind: 'data', data: { [field]: data === null ? null : show(data), metadata: known } }
}

/**
 * A standby returns this error while it has applied the deletion of a secret's data, but not yet that of its metadata.
 */
export const DATA_MISSING: Outcome = wrappedErrorOutcome(500, 'could not find version data')

export const versionData = (context: PluginContext, number: number): JsonObject | null | undefined =>
  context.storage.get(versionKey(secretPath(context), number))?.data

const SUBKEYS_FIELDS = { path: readString, version: readInt, depth: readInt } as const

export const SUBKEYS: PathSpec = {
  path: 'subkeys/:path*',
  fields: SUBKEYS_FIELDS,
  operations: { read: { on: 'any', handle: readSubkeys } },
}

function readSubkeys(context: PluginContext): Outcome {
  const { depth = 0 } = fieldsOf(context.data, SUBKEYS_FIELDS)
  return readVersion(context, 'subkeys', (data) => withoutValues(data, depth === 0 ? Number.POSITIVE_INFINITY : depth))
}

/** Values, lists, empty objects and everything below `levels` become null. */
function withoutValues(data: JsonObject, levels: number): JsonObject {
  const shown = Object.entries(data).map(([field, value]) => {
    const hasFields = isJsonObject(value) && levels > 1 && Object.keys(value).length > 0
    return [field, hasFields ? withoutValues(value, levels - 1) : null] as const
  })
  return Object.fromEntries(shown)
}
