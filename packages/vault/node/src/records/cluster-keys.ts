/** Defines how files hold a cluster's keys, and what a foreign snapshot says about the cluster that saved it. */

import { isJsonObject, type ClusterId, type JsonValue, type StoredValue } from '@fourtwelve/protocol'

/** `cluster.json` and snapshots hold a cluster's keys as a UUID and two keys of 32 bytes in hexadecimal. */
export interface SavedKeys {
  readonly indexKey: string
  readonly sealKey: string
  readonly saltKey: string
}

/** A foreign cluster has saved a snapshot, and takes the place of the cluster that restores it. */
export interface ForeignCluster {
  readonly cluster: ClusterId
  readonly clusterName: string
  readonly keys: SavedKeys
  readonly values: readonly (readonly [string, StoredValue])[]
}

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/
const KEY = /^[0-9a-f]{64}$/

const matches = (pattern: RegExp, value: JsonValue | undefined): value is string =>
  typeof value === 'string' && pattern.test(value)

/** Returns null if a key is missing or has another form. */
export function readSavedKeys(value: JsonValue | undefined): SavedKeys | null {
  if (!isJsonObject(value)) return null
  const { indexKey, sealKey, saltKey } = value
  return matches(UUID, indexKey) && matches(KEY, sealKey) && matches(KEY, saltKey)
    ? { indexKey, sealKey, saltKey }
    : null
}

export const areSameKeys = (a: SavedKeys, b: SavedKeys): boolean =>
  a.indexKey === b.indexKey && a.sealKey === b.sealKey && a.saltKey === b.saltKey
