/**
 * Converts a plugin's report of a write into an event notification in Vault's JSON format
 * (docs/vault/events.md#format).
 */

import { isVersionAtLeast, randomUuid, sortKeys, type WalIndex } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { PluginEvent } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { EventNotification } from '../messages/event-notification.ts'
import { pathWithin } from '../mounts/mount.ts'
import { encodeWrittenIndex } from '../response/reply.ts'

/** Builds the event notification for a write. `wrote` is the index of the last log entry that the write appended. */
export function createEvent(context: RequestContext, reported: PluginEvent, wrote: WalIndex): EventNotification {
  const { turn, request, mount } = context
  const { node, crypto, now } = turn
  const { type, path, dataPath } = reported
  const { namespace } = mount
  const mountPath = pathWithin(namespace, mount.path)
  const metadata = sortKeys({
    ...reported.metadata,
    modified: 'true',
    operation: type.slice(type.indexOf('/') + 1),
    path: mountPath + path,
    ...(dataPath === undefined ? {} : { data_path: mountPath + dataPath }),
    ...(isVersionAtLeast(node.config.version, 1, 20) ? { vault_index: encodeWrittenIndex(turn, request, wrote) } : {}),
  })
  const id = randomUuid(crypto)
  const body = {
    id,
    source: `vault://${node.id}`,
    specversion: '1.0',
    type: '*',
    data: {
      event: { id, metadata },
      ...(namespace === '' ? {} : { namespace }),
      event_type: type,
      plugin_info: { mount_class: 'secret', mount_accessor: mount.accessor, mount_path: mountPath, plugin: mount.type },
    },
    // Vault misspells this key.
    datacontentype: 'application/cloudevents',
    time: rfc3339Nano(now),
  }
  return { type, namespace, policyPath: mount.path + path, body }
}
