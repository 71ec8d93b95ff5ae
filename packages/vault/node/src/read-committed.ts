/** Answers a read from a temporary copy of a cluster's committed data. No node of the cluster is changed. */

import type { CryptoPort, Micros, ServedReply, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import { persistedState, termAt } from '@fourtwelve/raft'
import { bootstrapNode, renumberLog } from './bootstrap.ts'
import { NO_REQUEST } from './messages/resolved-request.ts'
import { performAlone } from './perform-alone.ts'
import { recoverNode } from './recover.ts'
import type { NodeOptions, NodeState } from './state/node-state.ts'
import { beginTurn, endTurn, step } from './step.ts'
import { findToken } from './tokens/find-token.ts'
import { mintRootToken } from './tokens/mint-token.ts'

interface CommittedCluster {
  readonly options: Omit<NodeOptions, 'id' | 'nodes' | 'active'>
  /** All nodes of the cluster, including those that do not run. */
  readonly nodes: readonly NodeState[]
  /** The highest index that any leader has committed. After a crash, no node may know it. */
  readonly committed: WalIndex
  readonly rootToken: string
}

/** Serves the request with a root token. If the cluster's root token was revoked, the copy gets a new one. */
export function readCommitted(
  cluster: CommittedCluster,
  request: VaultRequest,
  now: Micros,
  crypto: CryptoPort,
): ServedReply {
  const copy = copyCommitted(cluster, now, crypto)
  let token = cluster.rootToken
  if (findToken(copy, crypto, now, token).kind !== 'found') {
    const turn = beginTurn(copy, now, crypto)
    token = mintRootToken(turn, NO_REQUEST, null)
    performAlone(copy, endTurn(turn), now, crypto)
  }
  const effects = step(copy, { kind: 'request', id: NO_REQUEST, request: { ...request, token } }, now, crypto)
  const [reply] = performAlone(copy, effects, now, crypto).replies
  if (reply === undefined) throw new Error(`the read of ${request.path} got no response`)
  return reply
}

const findLastTerm = ({ raft: { log } }: NodeState): number => termAt(log, log.lastIndex) ?? log.prevTerm

/** Creates an active node without peers that holds the committed data. */
function copyCommitted({ options, nodes, committed }: CommittedCluster, now: Micros, crypto: CryptoPort): NodeState {
  // Raft guarantees that the most up-to-date log contains every committed entry.
  const [newest] = nodes.toSorted(
    (a, b) => findLastTerm(b) - findLastTerm(a) || b.raft.log.lastIndex - a.raft.log.lastIndex,
  )
  if (newest === undefined) throw new Error('a cluster must have a node')
  const { id, raft, store } = newest
  const alone = { ...options, id, nodes: [id], active: id, others: [] }
  const disk = { ...persistedState(raft, store.entries(), raft.log.lastIndex), committed }
  const values = recoverNode(alone, disk, now, crypto).store.entries()
  const copy = bootstrapNode(alone, renumberLog(alone, values, null, now, crypto), now, crypto)
  copy.condition = 'normal'
  return copy
}
