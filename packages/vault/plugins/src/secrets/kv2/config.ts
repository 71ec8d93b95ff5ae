/** `config`: the defaults of a KV version 2 mount for all its secrets (docs/vault/secrets.md#kv2). */

import type { JsonObject } from '@fourtwelve/protocol'
import { goDuration } from '@fourtwelve/vault-sdk/formats'
import {
  fieldsOf,
  readBool,
  readInt,
  readSignedSeconds,
  uint32,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
} from '@fourtwelve/vault-sdk'
import { sendKvEvent } from './kv-events.ts'

export interface Kv2Config {
  /** 0 means that the mount sets no limit. If the secret sets none either, DEFAULT_MAX_VERSIONS applies. */
  readonly maxVersions: number
  readonly casRequired: boolean
  /**
   * The mount's `delete_version_after` in seconds, or 0 if it is not set. DELETE_VERSION_AFTER_DISABLED also overrides
   * the settings of individual secrets.
   */
  readonly deleteVersionAfter: number
}

export const DELETE_VERSION_AFTER_DISABLED = -1

const NOTHING_SET: Kv2Config = { maxVersions: 0, casRequired: false, deleteVersionAfter: 0 }

const CONFIG_KEY: StorageKey<Kv2Config> = 'config'

export const readKv2Config = (context: PluginContext): Kv2Config => context.storage.get(CONFIG_KEY) ?? NOTHING_SET

const CONFIG_FIELDS = {
  max_versions: readInt,
  cas_required: readBool,
  /** A negative duration disables automatic deletion. */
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

function read(context: PluginContext): Outcome {
  const config = readKv2Config(context)
  const data: JsonObject = {
    cas_required: config.casRequired,
    delete_version_after: goDuration(config.deleteVersionAfter),
    max_versions: config.maxVersions,
  }
  return { kind: 'data', data }
}

function write(context: PluginContext): Outcome {
  const { max_versions, cas_required, delete_version_after } = fieldsOf(context.data, CONFIG_FIELDS)
  if (max_versions === undefined && cas_required === undefined && delete_version_after === undefined)
    return { kind: 'done' }
  const before = readKv2Config(context)
  const after: Kv2Config = {
    maxVersions: max_versions === undefined ? before.maxVersions : uint32(max_versions),
    casRequired: cas_required ?? before.casRequired,
    deleteVersionAfter: Math.max(delete_version_after ?? before.deleteVersionAfter, DELETE_VERSION_AFTER_DISABLED),
  }
  context.storage.put(CONFIG_KEY, after)
  sendKvEvent(context, 'kv-v2/config-write', context.path)
  return { kind: 'done' }
}
