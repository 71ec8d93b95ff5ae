/**
 * The index memory of a client, for read-your-writes: the X-Vault-Index values of earlier responses, to be required of
 * the next node.
 * A memory is for one cluster, or for clusters that replicate each other. A Vault node that does not know the cluster
 * of a value may return 412 forever. Values are kept as received: only servers have the key for their MAC
 * (docs/vault/formats.md#index-header-format).
 */

import { DIALECTS, type IndexValue, type Uint64 } from '@fourtwelve/protocol'
import type { IndexPolicy, MergeRule } from './client-policy.ts'
import { mergeReplicationStates } from './merge-replication-states.ts'

/** Values of X-Vault-Index to send. A node must fulfill all of them. */
export type IndexMemory = readonly string[]

export const EMPTY_MEMORY: IndexMemory = []

const MERGES: Readonly<Record<MergeRule, (memory: IndexMemory, header: string) => IndexMemory>> = {
  go: mergeReplicationStates,
  lossless: mergeStates,
  'highest-local': keepHighestLocal,
  last: (_, header) => [header],
}

/**
 * The memory after a response with this X-Vault-Index. Null or empty means none, as in Vault's responses to reads and
 * errors (docs/vault/replication.md#index-on-responses).
 * It can be called with every response, whatever its status. The Go client ignores the responses before a retry, but
 * those are errors and have no index.
 */
export function remember(policy: IndexPolicy, memory: IndexMemory, header: string | null): IndexMemory {
  if (policy.kind === 'forget' || header === null || header === '') return memory
  return MERGES[policy.merge](memory, header)
}

/**
 * Returns whether the next response replaces this memory, even with a lower index. Vault's Go client does that with
 * OpenBao's values, which it cannot compare (docs/openbao.md#clients).
 */
export const keepsOnlyLast = (merge: MergeRule, memory: IndexMemory): boolean =>
  merge === 'last' || (merge === 'go' && memory.some((header) => DIALECTS.vault.decodeIndex(header) === null))

/**
 * The maximum number of remembered values. That is enough for four clusters, and adds about 1200 bytes to each request.
 */
export const MEMORY_STATES_MAX = 8

interface ReceivedState {
  readonly header: string
  readonly state: IndexValue
}

/**
 * The lossless merge: the requirement of a cluster never decreases while the cluster is remembered.
 *
 * Two values for each cluster are enough, the one with the highest local index and the one with the highest replicated
 * index: a node that has both has every other state of that cluster. Beyond MEMORY_STATES_MAX values, the cluster of
 * the oldest response is forgotten entirely. An unreadable value is ignored, because every node would return 412 for
 * it.
 */
export function mergeStates(memory: IndexMemory, header: string): IndexMemory {
  const received = decode(header)
  if (received === null) return memory
  const others: ReceivedState[] = []
  const same: ReceivedState[] = []
  for (const value of memory) {
    const stored = decode(value)
    if (stored === null) continue
    if (stored.state.clusterId === received.state.clusterId) same.push(stored)
    else others.push(stored)
  }
  same.push(received)
  const kept = highest(same)
  return [...newest(others, MEMORY_STATES_MAX - kept.length), ...kept].map((state) => state.header)
}

/**
 * Keeps only the value with the highest local index, as our hvac snippet does, because Python's requests can send only
 * one value per header.
 */
export function keepHighestLocal(memory: IndexMemory, header: string): IndexMemory {
  const received = decode(header)
  if (received === null) return memory
  const stored = memory[0] === undefined ? null : decode(memory[0])
  return stored !== null && stored.state.localIndex > received.state.localIndex ? memory : [header]
}

function decode(header: string): ReceivedState | null {
  const state = DIALECTS.vault.decodeIndex(header) ?? DIALECTS.openbao.decodeIndex(header)
  return state === null ? null : { header, state }
}

/** Returns the one or two states of a cluster that together require as much as all of `states`. */
function highest(states: readonly ReceivedState[]): readonly ReceivedState[] {
  const byLocal = states.reduce((best, next) =>
    isHigher(next.state.localIndex, best.state.localIndex, next.state.replicatedIndex, best.state.replicatedIndex)
      ? next
      : best,
  )
  const byReplicated = states.reduce((best, next) =>
    isHigher(next.state.replicatedIndex, best.state.replicatedIndex, next.state.localIndex, best.state.localIndex)
      ? next
      : best,
  )
  return byLocal === byReplicated ? [byLocal] : [byLocal, byReplicated]
}

/**
 * Compares by the first index, and then by the second. In a tie, the state received last wins, because its signing key
 * may be newer.
 */
function isHigher(first: Uint64, bestFirst: Uint64, second: Uint64, bestSecond: Uint64): boolean {
  return first > bestFirst || (first === bestFirst && second >= bestSecond)
}

/** At most `limit` states, without those of the clusters that responded least recently. */
function newest(states: readonly ReceivedState[], limit: number): readonly ReceivedState[] {
  let kept = states
  while (kept.length > limit) {
    const oldest = kept[0]?.state.clusterId
    kept = kept.filter(({ state }) => state.clusterId !== oldest)
  }
  return kept
}
