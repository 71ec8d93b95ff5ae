/** Starts a node from its disk. It serves no reads before it has caught up with what it may have shown earlier. */

import type { CryptoPort, Micros } from '@fourtwelve/protocol'
import { restart, type PersistedState } from '@fourtwelve/raft'
import { firstCondition } from './state/node-condition.ts'
import { NodeState, type NodeOptions } from './state/node-state.ts'
import { beginTurn } from './step.ts'

interface RecoverOptions extends Omit<NodeOptions, 'active'> {
  /** All nodes start together, so none has promised anything to a leader. */
  readonly isClusterStart?: boolean
}

export function recoverNode(
  options: RecoverOptions,
  persisted: PersistedState,
  now: Micros,
  crypto: CryptoPort,
): NodeState {
  const node = new NodeState({ ...options, active: null })
  restart(beginTurn(node, now, crypto), persisted, options.isClusterStart === true)
  node.condition = firstCondition(node)
  // Calls are numbered from the time on: a reply to a call from before the restart must match none.
  node.waiting.nextCall = now
  return node
}
