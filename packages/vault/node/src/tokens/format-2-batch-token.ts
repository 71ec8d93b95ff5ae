/**
 * Opens the batch tokens that were issued when a data directory had format 2. Clients hold them, so no migration can
 * convert them. They have another cipher, contain JSON, and name their parent by its salted id.
 */

import { fromUtf8, readBatchBlob, type BatchEntry, type CryptoPort } from '@fourtwelve/protocol'
import type { TokenEntry } from '../records/token-entry.ts'
import { tokenKey } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

interface Format2Fields extends Pick<BatchEntry, 'policies' | 'path' | 'ttl'> {
  readonly parent?: string
  readonly meta?: BatchEntry['meta']
  readonly display_name: string
  readonly creation_time: number
  readonly entity_id?: string
}

/** Returns null if the token is not a batch token of format 2, or if its parent is gone. */
export function openFormat2BatchToken(store: Store, crypto: CryptoPort, token: string): BatchEntry | null {
  const blob = readBatchBlob(token)
  if (crypto.openFormat2 === undefined || blob?.keyTerm !== 1 || blob.version !== 2) return null
  const plain = crypto.openFormat2(Uint8Array.from([...blob.nonce, ...blob.sealed]))
  const text = plain === null ? null : fromUtf8(plain)
  if (text === null) return null
  // The cipher has proved that this cluster wrote the text.
  const fields = JSON.parse(text) as Format2Fields
  const parent = fields.parent === undefined ? '' : store.get<TokenEntry>(tokenKey(fields.parent))?.accessor
  if (parent === undefined) return null
  return {
    parent,
    policies: fields.policies,
    path: fields.path,
    meta: fields.meta ?? {},
    displayName: fields.display_name,
    creationTime: fields.creation_time,
    ttl: fields.ttl,
    role: '',
    entityId: fields.entity_id ?? '',
    boundCidrs: [],
    namespaceId: '',
  }
}
