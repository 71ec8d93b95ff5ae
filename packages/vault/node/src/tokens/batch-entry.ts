/**
 * From the entry of a token to a batch token, and back (docs/vault/formats.md#batch-token-format).
 * Invariant: times are whole seconds.
 */

import {
  BATCH_PREFIX,
  sealBatchToken,
  seconds,
  wholeSeconds,
  type BatchEntry,
  type CryptoPort,
} from '@fourtwelve/protocol'
import type { TokenEntry } from '../records/token-entry.ts'

/** Batch tokens have this prefix when consistent tokens are disabled. */
export const LEGACY_BATCH_PREFIX = 'b.'

interface SealOptions {
  /** The parent's accessor, which is empty for an orphan. Vault has the parent's inner id here, which is longer. */
  readonly parent: string
  /** Empty for the root namespace. */
  readonly namespaceId: string
  /** Whether consistent tokens are disabled. */
  readonly legacy: boolean
  /** The term of the barrier's current key. */
  readonly keyTerm: number
}

export function sealEntry(crypto: CryptoPort, entry: TokenEntry, options: SealOptions): string {
  const { parent, namespaceId, legacy, keyTerm } = options
  const { policies, path, meta, displayName, creationTime, ttl, role, entityId, boundCidrs } = entry
  const sealed = sealBatchToken(
    crypto,
    {
      parent,
      policies,
      path,
      meta: meta ?? {},
      displayName,
      creationTime: wholeSeconds(creationTime),
      ttl,
      role,
      entityId,
      boundCidrs,
      namespaceId,
    },
    keyTerm,
  )
  return legacy ? LEGACY_BATCH_PREFIX + sealed.slice(BATCH_PREFIX.length) : sealed
}

/**
 * Builds the entry of a decrypted batch token. `namespace` is a path, and `parent` is a salted id, which is empty for
 * an orphan.
 */
export const entryOfSealed = (
  { policies, path, meta, displayName, creationTime, ttl, role, entityId, boundCidrs }: BatchEntry,
  namespace: string,
  parent: string,
): TokenEntry => ({
  type: 'batch',
  namespace,
  saltedId: '',
  accessor: '',
  parent,
  policies,
  path,
  // Protobuf has no empty map, so Vault shows null for it.
  meta: Object.keys(meta).length === 0 ? null : meta,
  displayName,
  numUses: 0,
  creationTime: seconds(creationTime),
  ttl,
  explicitMaxTtl: 0,
  period: 0,
  entityId,
  boundCidrs,
  role,
})
