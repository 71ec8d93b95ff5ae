/** KV version 1: one value per path, stored as it is sent (docs/vault/secrets.md#kv1). */

import type { JsonObject } from '@fourtwelve/protocol'
import { parseSeconds } from '@fourtwelve/vault-sdk/formats'
import {
  entrySizeError,
  errorOutcome,
  refuseRelativePath,
  withTrailingSlash,
  wrappedErrorOutcome,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
} from '@fourtwelve/vault-sdk'
import { sendKvEvent } from './kv2/kv-events.ts'

export const SECRET: PathSpec = {
  path: ':path*',
  exists: (context) => context.storage.has(keyOf(context)),
  operations: {
    read: { on: 'any', handle: read },
    list: { on: 'any', handle: list },
    write: { on: 'active', handle: write },
    delete: { on: 'active', handle: remove },
  },
}

const keyOf = (context: PluginContext): StorageKey<JsonObject> => context.path

function read(context: PluginContext): Outcome {
  const data = context.storage.get(keyOf(context))
  // A path with `..` is invalid, but a migrated data directory can have a value there, which must stay readable.
  if (data === undefined) return refuseRelativePath('read', context.path) ?? { kind: 'missing' }
  return { kind: 'data', data, leaseDuration: leaseDuration(context, data) }
}

/** Seconds until clients read again: the secret's own `ttl` or `lease`, or the mount's. */
function leaseDuration(context: PluginContext, data: JsonObject): number {
  const own = data['ttl'] ?? data['lease']
  const given = own === undefined ? undefined : parseSeconds(own)
  if (given !== undefined && 'value' in given) return given.value
  return context.limits.defaultTtl
}

function list(context: PluginContext): Outcome {
  const keys = context.storage.list(withTrailingSlash(context.path))
  return (keys.length === 0 ? refuseRelativePath('list', context.path) : null) ?? { kind: 'keys', keys }
}

function write(context: PluginContext): Outcome {
  if (context.path === '') return errorOutcome(400, 'missing path')
  const relative = refuseRelativePath('write', context.path)
  if (relative !== null && !context.storage.has(keyOf(context))) return relative
  const body = context.body
  if (Object.keys(body).length === 0) return errorOutcome(400, 'missing data fields')
  const tooLarge = entrySizeError(body)
  if (tooLarge !== null) return wrappedErrorOutcome(500, `failed to write: ${tooLarge}`)
  context.storage.put(keyOf(context), body)
  sendKvEvent(context, 'kv-v1/write', context.path)
  return { kind: 'done' }
}

function remove(context: PluginContext): Outcome {
  const relative = refuseRelativePath('delete', context.path)
  if (relative !== null && !context.storage.has(keyOf(context))) return relative
  context.storage.put(keyOf(context), null)
  sendKvEvent(context, 'kv-v1/delete')
  return { kind: 'done' }
}
