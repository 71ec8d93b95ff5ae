/**
 * A token or an `X-Vault-Index` from another log gets 412 until a cluster has written that many entries. Canaries count
 * as entries, so skipping them changes how long such a 412 lasts.
 */

import { clusterOf, isBehind, NO_INDEX, type NodeId, type ServedReply, type WalIndex } from '@fourtwelve/protocol'
import { writesCanaries, type NodeState } from '@fourtwelve/vault-node'

export interface UnwrittenIndexes {
  /** Remembers how far the log of a node's cluster has come, before a promotion or a restore replaces it. */
  noteReplacedLog(node: NodeId): void
  /** Returns whether canaries have yet to raise the index to that of a replaced log. They must not be skipped then. */
  isCatchingUp(): boolean
  noteSkippedCanaries(): void
  /** Calls `onUncertain` for the first 412 that skipped canaries may have prolonged or shortened. */
  checkReply(reply: ServedReply): void
}

export function watchUnwrittenIndexes(
  listStates: () => readonly NodeState[],
  onUncertain?: () => void,
): UnwrittenIndexes {
  const replaced = new Map<NodeId, WalIndex>()
  let hasSkipped = false
  let hasWarned = false

  const findLastIndex = (node: NodeId): WalIndex =>
    listStates()
      .filter(({ id }) => clusterOf(id) === clusterOf(node))
      .reduce((last, { raft }) => (raft.log.lastIndex > last ? raft.log.lastIndex : last), NO_INDEX)

  return {
    noteReplacedLog(node) {
      const last = findLastIndex(node)
      if (last > (replaced.get(node) ?? NO_INDEX)) replaced.set(node, last)
    },
    isCatchingUp: () =>
      [...replaced].some(([node, index]) => findLastIndex(node) < index) && listStates().some(writesCanaries),
    noteSkippedCanaries() {
      hasSkipped = true
    },
    checkReply({ reply, served }) {
      if (!hasSkipped || hasWarned || !isBehind(reply) || served.required <= findLastIndex(served.servedBy)) return
      hasWarned = true
      onUncertain?.()
    },
  }
}

/** Returns the warning for `onUncertain`. `option` turns skipping off. */
export const describeUncertainIndex = (option: string): string =>
  `a request needs an index that its cluster has not written. The run has skipped idle time with its canaries, so this 412 can last longer or shorter than in Vault. To simulate every canary, pass ${option}`
