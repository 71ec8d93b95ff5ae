/**
 * Converts the secrets of a KV version 1 mount: each becomes version 1 of the same secret
 * (docs/vault/secrets.md#kv-upgrade).
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { Result } from '@fourtwelve/vault-sdk/formats'
import type { StorageChange, StorageKey, StorageReader } from '@fourtwelve/vault-sdk'
import { emptyMetadata, metadataKey, versionKey, type SecretMetadata, type SecretVersion } from './secret-metadata.ts'

/** All secrets are converted in one log entry, which must stay small enough to be sent to the standbys. */
const SECRETS_MAX = 10_000

export function upgradeSecrets(storage: StorageReader, now: Micros): Result<readonly StorageChange[]> {
  const keys = storage.keysUnder('', SECRETS_MAX + 1)
  if (keys.length > SECRETS_MAX) return { error: `cannot upgrade a mount with more than ${SECRETS_MAX} secrets` }
  const added = keys.flatMap((path: StorageKey<JsonObject>) => {
    const version: SecretVersion = { data: storage.get(path) ?? {} }
    return [
      { key: versionKey(path, 1), value: version },
      { key: metadataKey(path), value: metadataOfFirst(now) },
    ]
  })
  // The old keys are deleted first, because one of them can equal the new key of another secret.
  return { value: [...keys.map((key) => ({ key, value: null })), ...added] }
}

const metadataOfFirst = (now: Micros): SecretMetadata => ({
  ...emptyMetadata(now),
  currentVersion: 1,
  oldestVersion: 1,
  versions: { 1: { createdTime: now, deletionTime: null, destroyed: false } },
})
