/** `config`: the defaults of a KV version 2 mount for all its secrets (BEHAVIOR.md#kv2). */

import type { JsonObject } from '@fourtwelve/protocol'
import { goDuration } from '@fourtwelve/vault-formats'
import type { Mount } from '../../mounts/mount.ts'
import type { PathSpec } from '../../mounts/path-spec.ts'
import { put, type RequestContext } from '../../request/context.ts'
import { fieldsOf, readBool, readInt, readSignedSeconds, uint32 } from '../../request/fields.ts'
import type { Outcome } from '../../request/outcome.ts'
import { mountPrefix } from '../../storage/keys.ts'

export interface Kv2Config {
  /** 0 takes DEFAULT_MAX_VERSIONS. */
  readonly maxVersions: number
  readonly casRequired: boolean
  /** Seconds; 0 is never. DELETE_VERSION_AFTER_DISABLED overrules the secrets' own settings, too. */
  readonly deleteVersionAfter: number
}

export const DELETE_VERSION_AFTER_DISABLED = -1

const NOTHING_SET: Kv2Config = { maxVersions: 0, casRequired: false, deleteVersionAfter: 0 }

const configKey = (mount: Mount): string => `${mountPrefix(mount)}config`

export const configOf = (context: RequestContext): Kv2Config =>
  context.turn.node.store.get<Kv2Config>(configKey(context.mount)) ?? NOTHING_SET

const CONFIG_FIELDS = {
  max_versions: readInt,
  cas_required: readBool,
  /** A negative one disables the setting. */
  delete_version_after: readSignedSeconds,
} as const

export const CONFIG: PathSpec = {
  path: 'config',
  fields: CONFIG_FIELDS,
  operations: {
    read: { on: 'any', handle: read },
    write: { on: 'active', handle: write },
  },
}

function read(context: RequestContext): Outcome {
  const config = configOf(context)
  const data: JsonObject = {
    cas_required: config.casRequired,
    delete_version_after: goDuration(config.deleteVersionAfter),
    max_versions: config.maxVersions,
  }
  return { kind: 'data', data }
}

function write(context: RequestContext): Outcome {
  const { max_versions, cas_required, delete_version_after } = fieldsOf(context.data, CONFIG_FIELDS)
  if (max_versions === undefined && cas_required === undefined && delete_version_after === undefined)
    return { kind: 'done' }
  const before = configOf(context)
  const after: Kv2Config = {
    maxVersions: max_versions === undefined ? before.maxVersions : uint32(max_versions),
    casRequired: cas_required ?? before.casRequired,
    deleteVersionAfter: Math.max(delete_version_after ?? before.deleteVersionAfter, DELETE_VERSION_AFTER_DISABLED),
  }
  put(context, configKey(context.mount), after)
  return { kind: 'done' }
}
