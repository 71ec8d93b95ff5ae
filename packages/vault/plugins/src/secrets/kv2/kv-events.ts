/** The event notifications of the KV engine (docs/vault/events.md#event-types). */

import type { PluginContext } from '@fourtwelve/vault-sdk'
import type { SecretMetadata } from './secret-metadata.ts'

export const KV_EVENT_TYPES = [
  'kv-v1/delete',
  'kv-v1/write',
  'kv-v2/config-write',
  'kv-v2/data-delete',
  'kv-v2/data-patch',
  'kv-v2/data-write',
  'kv-v2/delete',
  'kv-v2/destroy',
  'kv-v2/metadata-delete',
  'kv-v2/metadata-patch',
  'kv-v2/metadata-write',
  'kv-v2/undelete',
] as const

export type KvEventType = (typeof KV_EVENT_TYPES)[number]

/**
 * Sends an event notification for the current KV request. `dataPath` is the path at which a subscriber can read the new
 * data, and is left out for a deletion.
 */
export function sendKvEvent(
  context: PluginContext,
  type: KvEventType,
  dataPath?: string,
  metadata: Readonly<Record<string, string>> = {},
): void {
  context.sendEvent({ type, path: context.path, dataPath, metadata })
}

/** Returns the metadata that all events about the versions of a secret have. */
export const describeVersions = ({ currentVersion, oldestVersion }: SecretMetadata): Record<string, string> => ({
  current_version: String(currentVersion),
  oldest_version: String(oldestVersion),
})
