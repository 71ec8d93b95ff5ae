/** Converts the secrets of a KV version 1 mount: each becomes version 1 of the same secret (BEHAVIOR.md#kv-upgrade). */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import type { Result } from '@fourtwelve/vault-formats'
import type { Mount } from '../../mounts/mount.ts'
import { mountPrefix } from '../../storage/keys.ts'
import type { Store } from '../../storage/store.ts'
import { emptyMetadata, metadataKey, versionKey, type SecretMetadata, type SecretVersion } from './secret-metadata.ts'

/** All are converted in one entry, which must stay small enough to be sent to the standbys. */
const SECRETS_MAX = 10_000

export function upgradeSecrets(store: Store, mount: Mount, now: Micros): Result<readonly KeyChange[]> {
  const prefix = mountPrefix(mount)
  const keys = store.keysUnder(prefix, SECRETS_MAX + 1)
  if (keys.length > SECRETS_MAX) return { error: `cannot upgrade a mount with more than ${SECRETS_MAX} secrets` }
  const added = keys.flatMap((key) => {
    const path = key.slice(prefix.length)
    const version: SecretVersion = { data: store.get<JsonObject>(key) ?? {} }
    return [
      { key: versionKey(mount, path, 1), value: version },
      { key: metadataKey(mount, path), value: metadataOfFirst(now) },
    ]
  })
  // An old key can be a new one of another secret, so the old ones are deleted first.
  return { value: [...keys.map((key) => ({ key, value: null })), ...added] }
}

const metadataOfFirst = (now: Micros): SecretMetadata => ({
  ...emptyMetadata(now),
  currentVersion: 1,
  oldestVersion: 1,
  versions: { 1: { createdTime: now, deletionTime: null, destroyed: false } },
})
