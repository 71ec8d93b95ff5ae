/**
 * `tidy/secret-id`: deletes secret ids that have expired, and accessors whose secret id is gone
 * (docs/vault/auth.md#secret-ids).
 */

import { TIDY_STARTED, type Outcome, type PathSpec, type PluginContext, type StorageKey } from '@fourtwelve/vault-sdk'
import type { SecretId, SecretIdAccessor } from './secret-ids.ts'

export const TIDY_PATH: PathSpec = {
  path: 'tidy/secret-id',
  fields: {},
  operations: { write: { on: 'active', forwardsUntried: true, handle: tidy } },
}

/** One request deletes at most this many keys, and leaves the rest to the next request. */
const DELETED_MAX = 10_000

function tidy(context: PluginContext): Outcome {
  const expired: string[] = []
  for (const suffix of ['', '_local']) {
    const valid = new Set<string>()
    const secretIds = `secret_id${suffix}/`
    for (const role of context.storage.list(secretIds)) {
      for (const saltedId of context.storage.list(secretIds + role)) {
        const key: StorageKey<SecretId> = secretIds + role + saltedId
        const expires = context.storage.get(key)?.expirationTime ?? null
        if (expires !== null && expires <= context.now) expired.push(key)
        else valid.add(saltedId)
      }
    }
    const accessors = `accessor${suffix}/`
    for (const name of context.storage.list(accessors)) {
      const named = context.storage.get<SecretIdAccessor>(accessors + name)
      if (named !== undefined && !valid.has(named.saltedId)) expired.push(accessors + name)
    }
  }
  for (const key of expired.slice(0, DELETED_MAX)) context.storage.put(key, null)
  return TIDY_STARTED
}
