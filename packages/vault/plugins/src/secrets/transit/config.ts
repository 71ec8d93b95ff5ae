/** The settings of a key and of the mount. */

import {
  fieldsOf,
  quietly,
  readBool,
  readInt,
  readSeconds,
  readString,
  withoutEffect,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { reject } from './failure.ts'
import { nameOf, storeKey, type Key } from './key.ts'
import { checkAutoRotatePeriod, onActiveNode } from './rotation.ts'
import { showKey } from './show-key.ts'

const KEY_FIELDS = {
  name: readString,
  min_decryption_version: readInt,
  min_encryption_version: readInt,
  deletion_allowed: readBool,
  exportable: readBool,
  allow_plaintext_backup: readBool,
  auto_rotate_period: readSeconds,
} as const
const TRIM_FIELDS = { name: readString, min_available_version: readInt } as const
const MOUNT_FIELDS = { disable_upsert: readBool } as const
const CACHE_FIELDS = { size: withoutEffect(readInt, quietly('keys are not cached')) } as const

const MOUNT_CONFIG: StorageKey<{ readonly disableUpsert: boolean }> = 'config/keys'
const CACHE_CONFIG: StorageKey<{ readonly size: number }> = 'config/cache'

export const CONFIG_PATHS: readonly PathSpec[] = [
  { path: 'keys/:name/config', fields: KEY_FIELDS, operations: { write: onActiveNode(configureKey) } },
  { path: 'keys/:name/trim', fields: TRIM_FIELDS, operations: { write: onActiveNode(trim) } },
  {
    path: 'config/keys',
    fields: MOUNT_FIELDS,
    operations: { read: { on: 'any', handle: showMount }, write: { on: 'active', handle: configureMount } },
  },
  {
    path: 'cache-config',
    fields: CACHE_FIELDS,
    operations: { read: { on: 'any', handle: showCache }, write: onActiveNode(configureCache) },
  },
]

function configureKey(context: PluginContext, key: Key | undefined): Outcome {
  if (key === undefined) reject(`no existing key named ${nameOf(context)} could be found`)
  const given = fieldsOf(context.data, KEY_FIELDS)
  const { min_decryption_version: decryption = key.minDecryption } = given
  const { min_encryption_version: minEncryption = key.minEncryption } = given
  checkMinimum(key, 'decryption', decryption)
  checkMinimum(key, 'encryption', minEncryption)
  const minDecryption = Math.max(decryption, 1)
  if (minEncryption > 0 && minEncryption < minDecryption)
    reject(
      `cannot set min encryption/decryption values; min encryption version of ${minEncryption} must be greater than ` +
        `or equal to min decryption version of ${minDecryption}`,
    )
  checkAutoRotatePeriod(given.auto_rotate_period ?? 0)
  if (minEncryption < key.minAvailable) reject('min encryption version should not be less than min available version')
  if (minDecryption < key.minAvailable) reject('min decryption version should not be less then min available version')
  const changed: Key = {
    ...key,
    minDecryption,
    minEncryption,
    deletionAllowed: given.deletion_allowed ?? key.deletionAllowed,
    // These two settings cannot be turned off again, because a copy of the key may already exist.
    exportable: key.exportable || given.exportable === true,
    allowPlaintextBackup: key.allowPlaintextBackup || given.allow_plaintext_backup === true,
    autoRotatePeriod: given.auto_rotate_period ?? key.autoRotatePeriod,
  }
  if (JSON.stringify(changed) !== JSON.stringify(key)) storeKey(context, changed)
  const warnings = decryption === 0 ? ['since Vault 0.3, transit key numbering starts at 1; forcing minimum to 1'] : []
  return showKey(context, changed, { warnings })
}

function checkMinimum({ latest }: Key, use: 'decryption' | 'encryption', minimum: number): void {
  if (minimum < 0) reject(`min ${use} version cannot be negative`)
  if (minimum > latest) reject(`cannot set min ${use} version of ${minimum}, latest key version is ${latest}`)
}

function trim(context: PluginContext, key: Key | undefined): Outcome {
  if (key === undefined) reject('invalid key name')
  const minAvailable =
    fieldsOf(context.data, TRIM_FIELDS).min_available_version ?? reject('missing min_available_version')
  const start = 'minimum available version'
  if (minAvailable < key.minAvailable) reject(`${start} cannot be decremented`)
  if (key.minEncryption === 0) reject(`${start} cannot be set when minimum encryption version is not set`)
  // The spelling is Vault's.
  if (minAvailable > key.minEncryption) reject(`${start} cannot be greater than minmum encryption version`)
  if (minAvailable > key.minDecryption) reject(`${start} cannot be greater than minimum decryption version`)
  if (minAvailable === 0) reject(`${start} should be positive`)
  const kept = Object.entries(key.versions).filter(([number]) => Number(number) >= minAvailable)
  return showKey(context, storeKey(context, { ...key, minAvailable, versions: Object.fromEntries(kept) }))
}

export const isUpsertDisabled = (storage: StorageReader): boolean => storage.get(MOUNT_CONFIG)?.disableUpsert === true

function showMount({ storage }: PluginContext): Outcome {
  return { kind: 'data', data: { disable_upsert: isUpsertDisabled(storage) } }
}

function configureMount(context: PluginContext): Outcome {
  const disableUpsert = fieldsOf(context.data, MOUNT_FIELDS).disable_upsert ?? false
  if (disableUpsert !== isUpsertDisabled(context.storage)) context.storage.put(MOUNT_CONFIG, { disableUpsert })
  return showMount(context)
}

const CACHE_SIZE_MIN = 10

function showCache({ storage }: PluginContext): Outcome {
  return { kind: 'data', data: { size: storage.get(CACHE_CONFIG)?.size ?? 0 } }
}

function configureCache(context: PluginContext): Outcome {
  const { size = 0 } = fieldsOf(context.data, CACHE_FIELDS)
  if (size !== 0 && size < CACHE_SIZE_MIN) reject(`size must be 0 or a value greater or equal to ${CACHE_SIZE_MIN}`)
  context.storage.put(CACHE_CONFIG, { size })
  return showCache(context)
}
