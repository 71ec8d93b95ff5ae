/**
 * The Go client's MergeReplicationStates, with its bugs (docs/reference/clients.md#merge-states; api/client.go).
 *
 * - Two stored states that are both incomparable with a new one make three, and the next merge drops all three.
 * - A new state that one of them covers is stored if it is incomparable with the other, which makes three too.
 * - A state of another cluster, or an unreadable one, replaces everything.
 */

import { decodeIndexState, isIndexStateError } from '@fourtwelve/protocol'

const GO_MERGEABLE_STATES_MAX = 2

/**
 * Returns the memory, one to three sorted values, after a response with this nonempty `X-Vault-Index`. Two states can
 * be incomparable if one is from creating a token and the other from an earlier write of a secret
 * (docs/vault/replication.md#index-on-responses). Unlike Go, this cannot parse uppercase hexadecimal, which Vault never
 * writes.
 */
export function mergeReplicationStates(memory: readonly string[], header: string): readonly string[] {
  if (memory.length === 0 || memory.length > GO_MERGEABLE_STATES_MAX) return [header]
  const merged = new Set<string>()
  for (const stored of memory) {
    const order = compareReplicationStates(stored, header)
    if (order === null) return [header]
    if (order >= 0) merged.add(stored)
    if (order <= 0) merged.add(header)
  }
  return [...merged].sort()
}

/** 1 when `a` is newer or the same, -1 when older, 0 when they are incomparable; null where Go returns an error. */
function compareReplicationStates(a: string, b: string): 1 | 0 | -1 | null {
  const one = decodeIndexState(a)
  const two = decodeIndexState(b)
  if (isIndexStateError(one) || isIndexStateError(two) || one.clusterId !== two.clusterId) return null
  if (one.localIndex >= two.localIndex && one.replicatedIndex >= two.replicatedIndex) return 1
  if (one.localIndex <= two.localIndex && one.replicatedIndex <= two.replicatedIndex) return -1
  return 0
}
