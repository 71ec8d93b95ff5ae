/** Starts a node from its disk. It serves no reads before it has caught up with what it may have shown earlier. */

import type { CryptoPort, Micros } from '@fourtwelve/protocol'
import { restart, type PersistedLog, type PersistedState } from '@fourtwelve/raft'
import { openHaConnection } from './peers/ha-connection.ts'
import { loadNodeState, type StateLoader } from './state/load-state.ts'
import { firstCondition } from './state/node-condition.ts'
import { NodeState, type NodeOptions } from './state/node-state.ts'
import { beginTurn } from './step.ts'

interface RecoverOptions extends Omit<NodeOptions, 'active'> {
  /** All nodes start together, so no leader's lease relies on this node. */
  readonly isClusterStart?: boolean
}

/** `persisted` may be a function that loads the state itself, and returns the log after it. */
export function recoverNode(
  options: RecoverOptions,
  persisted: PersistedState | ((loader: StateLoader) => PersistedLog),
  now: Micros,
  crypto: CryptoPort,
): NodeState {
  const node = new NodeState({ ...options, active: null })
  const log = typeof persisted === 'function' ? loadNodeState(node, persisted) : persisted
  const turn = beginTurn(node, now, crypto)
  restart(turn, log, options.isClusterStart === true)
  openHaConnection(turn)
  node.condition = firstCondition(node)
  // Call numbers start at the current time, so that a reply to a call from before the restart matches no new call.
  node.waiting.nextCall = now
  return node
}
