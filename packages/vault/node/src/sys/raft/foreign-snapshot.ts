/**
 * Prepares the data of a foreign snapshot, which a cluster with other keys has saved. Its tokens, passwords and secret
 * IDs are stored as hashes that only those keys can match (docs/reference/data.md#restore-into-a-new-cluster).
 */

import type { JsonObject, StoredValue } from '@fourtwelve/protocol'
import { areSameKeys, type ForeignCluster } from '../../records/cluster-keys.ts'
import type { GenerationCounter } from '../../records/consistent-token.ts'
import { isRoot, type TokenEntry } from '../../records/token-entry.ts'
import type { NodeState } from '../../state/node-state.ts'
import {
  accessorKey,
  childPrefix,
  GENERATION_KEY,
  LEADER_KEY,
  REPLICATION_PREFIX,
  SEAL_KEY,
  TOKEN_PREFIX,
  tokenKey,
  tokenLeaseKey,
} from '../../storage/keys.ts'
import { FIRST_SEAL, sealOf } from '../seal/key-shares.ts'
import type { DecodedSnapshot } from './snapshot-format.ts'

/**
 * Compares the keys if both sides have them. Otherwise the keys are known to be equal if the snapshot has this
 * cluster's id, or the hash of the caller's token, as the snapshot of a cluster that replicates with this one can.
 */
export function isForeign(node: NodeState, { sealId, identity, values }: DecodedSnapshot, caller: TokenEntry): boolean {
  if (identity !== null && node.keys !== null) return !areSameKeys(identity.keys, node.keys)
  return !sealId.startsWith(`${node.cluster} `) && !Object.hasOwn(values, tokenKey(caller.saltedId))
}

/** Leaves out the leader of the snapshot's cluster and its role in replication, because neither comes along. */
const listPortableValues = (values: JsonObject): readonly (readonly [string, StoredValue])[] =>
  Object.entries(values as Readonly<Record<string, StoredValue>>).filter(
    ([key]) => key !== LEADER_KEY && !key.startsWith(REPLICATION_PREFIX),
  )

/**
 * Lists the data with which the nodes start after they have adopted the snapshot's keys. The seal is always stored,
 * because a cluster that started uninitialized would otherwise be uninitialized again.
 */
export const listAdoptedValues = (values: JsonObject, epoch: GenerationCounter): ForeignCluster['values'] => [
  ...new Map<string, StoredValue>([[SEAL_KEY, FIRST_SEAL], ...listPortableValues(values), [GENERATION_KEY, epoch]]),
]

/** Adds the node's own root tokens and seal to a snapshot whose keys it cannot adopt, so that nobody is locked out. */
export function withOwnAccess(node: NodeState, values: JsonObject): JsonObject {
  const { store } = node
  const merged = new Map([...listPortableValues(values), [SEAL_KEY, sealOf(node)]])
  for (const { value: token } of store.itemsUnder<TokenEntry>(TOKEN_PREFIX)) {
    if (!isRoot(token)) continue
    const { saltedId, accessor, parent } = token
    for (const key of [
      tokenKey(saltedId),
      accessorKey(accessor),
      tokenLeaseKey(token),
      childPrefix(parent) + saltedId,
    ]) {
      const value = store.get(key)
      if (value !== undefined) merged.set(key, value)
    }
  }
  return Object.fromEntries(merged) as JsonObject
}
