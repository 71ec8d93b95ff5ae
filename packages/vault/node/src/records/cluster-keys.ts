/** The keys of a cluster in the form that files have, and a cluster that a snapshot brings along with its keys. */

import { isJsonObject, type ClusterId, type JsonValue, type StoredValue } from '@fourtwelve/protocol'

/** A cluster's keys as `cluster.json` and snapshots hold them: a UUID, and two keys of 32 bytes in hexadecimal. */
export interface SavedKeys {
  readonly indexKey: string
  readonly sealKey: string
  readonly saltKey: string
}

/** The cluster that saved a foreign snapshot. It takes the place of the cluster that restores the snapshot. */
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
