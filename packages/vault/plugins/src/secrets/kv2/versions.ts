/**
 * `delete`, `undelete` and `destroy`: change versions of a secret that the body names (docs/vault/secrets.md#kv2).
 * After an undelete, `delete_version_after` starts again.
 */

import {
  errorOutcome,
  fieldsOf,
  readIntList,
  readString,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { describeVersions, sendKvEvent } from './kv-events.ts'
import { readKv2Config } from './config.ts'
import { deletionTime } from './data.ts'
import { isGone, metadataKey, metadataOf, secretPath, versionKey, type VersionMetadata } from './secret-metadata.ts'

const VERSIONS_FIELDS = { path: readString, versions: readIntList } as const

/** The key under which the event of each operation lists the versions of its request. */
const CHANGED_VERSIONS_KEY = {
  delete: 'deleted_versions',
  undelete: 'undeleted_versions',
  destroy: 'destroyed_versions',
} as const

/** `none` is the error when the body names no version. */
const versionsPath = (
  operation: keyof typeof CHANGED_VERSIONS_KEY,
  none: string,
  handle: (context: PluginContext, versions: readonly number[]) => void,
): PathSpec => ({
  path: `${operation}/:path*`,
  fields: VERSIONS_FIELDS,
  operations: {
    write: {
      on: 'active',
      handle(context) {
        const { versions = [] } = fieldsOf(context.data, VERSIONS_FIELDS)
        if (versions.length === 0) return errorOutcome(400, none)
        handle(context, versions)
        sendVersionsEvent(context, operation, versions)
        return { kind: 'done' }
      },
    },
  },
})

export const VERSIONS_PATHS: readonly PathSpec[] = [
  versionsPath('delete', 'No version number provided', (context, versions) => {
    const { now } = context
    changeVersions(context, versions, (one) => (isGone(one, now) ? one : { ...one, deletionTime: now }))
  }),
  versionsPath('undelete', 'No version number provided', (context, versions) => {
    const metadata = metadataOf(context)
    if (metadata === undefined) return
    const time = deletionTime(context.now, readKv2Config(context), metadata)
    changeVersions(context, versions, (one) => ({ ...one, deletionTime: time }))
  }),
  versionsPath('destroy', 'no version number provided', (context, versions) => {
    // The metadata is written first, so that a standby reports the version as destroyed before its data is gone.
    if (!changeVersions(context, versions, (one) => ({ ...one, destroyed: true }))) return
    for (const version of versions) {
      const key = versionKey(secretPath(context), version)
      // Only existing keys are deleted, because a request may name any number of versions.
      if (context.storage.has(key)) context.storage.put(key, null)
    }
  }),
]

function sendVersionsEvent(
  context: PluginContext,
  operation: keyof typeof CHANGED_VERSIONS_KEY,
  versions: readonly number[],
): void {
  const metadata = metadataOf(context)
  if (metadata === undefined) return
  const dataPath = operation === 'undelete' ? `data/${secretPath(context)}` : undefined
  const changed = { [CHANGED_VERSIONS_KEY[operation]]: JSON.stringify(versions) }
  sendKvEvent(context, `kv-v2/${operation}`, dataPath, { ...describeVersions(metadata), ...changed })
}

/** Returns false when there is no such secret. As in Vault, the metadata is written even if no version changes. */
function changeVersions(
  context: PluginContext,
  numbers: readonly number[],
  change: (version: VersionMetadata) => VersionMetadata,
): boolean {
  const before = metadataOf(context)
  if (before === undefined) return false
  const versions: Record<string, VersionMetadata> = { ...before.versions }
  for (const number of numbers) {
    const version = versions[number]
    if (version !== undefined && !version.destroyed) versions[number] = change(version)
  }
  context.storage.put(metadataKey(secretPath(context)), { ...before, versions })
  return true
}
