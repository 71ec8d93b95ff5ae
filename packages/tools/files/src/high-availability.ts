/** Detects a storage on which servers elect no active node, so that they have no standbys either. */

import type { Setting } from './config-settings.ts'

/** These backends have a lock only with `ha_enabled`. An unlisted backend is assumed to have one always. */
const OPTIONAL = 'cockroachdb dynamodb etcd foundationdb gcs mysql oci postgresql spanner'.split(' ')
const NEVER = 'aerospike alicloudoss azure cassandra couchdb file inmem manta mssql s3 swift'.split(' ')

/** Returns why servers with these settings are no cluster, and what to do. Returns null if they may be one. */
export function explainNoCluster(storage: string, settings: readonly Setting[]): string | null {
  if (settings.some(({ path }) => /^ha_(?:storage|backend)\./.test(path))) return null
  const { value = false } = settings.findLast(({ path }) => path.endsWith(`.${storage}.ha_enabled`)) ?? {}
  const isOff = OPTIONAL.includes(storage) && /^(?:f|false|0|)$/i.test(typeof value === 'object' ? '' : String(value))
  if (!isOff && !NEVER.includes(storage)) return null
  const [cause, fix] = isOff
    ? [' without ha_enabled', 'Set ha_enabled = "true" in the storage block']
    : ['', 'Use integrated storage (raft), or add an ha_storage block']
  return (
    `The storage ${storage} has no high availability${cause}, so several servers on it are no cluster. Each is ` +
    `active and reads from its own cache, and no mitigation for standbys prevents those stale reads. ${fix}.`
  )
}
