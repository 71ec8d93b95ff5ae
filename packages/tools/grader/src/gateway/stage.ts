/**
 * Defines the server that a graded client's requests are passed to, and the operations with which trials inject faults
 * into it. The server's responses must carry the debug headers of a live cluster.
 */

import type { Backend } from '@fourtwelve/http'
import type { Dialect, NodeId, ServerConfig } from '@fourtwelve/protocol'

export interface Stage {
  readonly dialect: Dialect
  readonly config: ServerConfig
  readonly isRealFailover: boolean
  /**
   * Whether a write that is sent to a standby gets the response of a standby, with either value of `standby_writes`. If
   * not, the active node executes every write, so a forwarded write does not show what a standby would have done.
   */
  readonly testsWrites: boolean
  /** The server's root token, which stays valid after a reset. */
  readonly rootToken: string | null
  /** The node that is active after a reset. */
  readonly first: NodeId
  /** The standby nodes. A standby lags only after `hold` was called for it. */
  readonly standbys: readonly NodeId[]
  backendOf(node: NodeId): Backend
  /** Returns the active node, or null during an election. */
  findActive(): Promise<NodeId | null>
  isRunning(node: NodeId): Promise<boolean>
  /** Saves the server's current state, including its keys and tokens, as the state that `reset` returns to. */
  save(): Promise<void>
  /** Ends all faults, and returns to the saved state. */
  reset(): Promise<void>
  /**
   * Lets the standby catch up with all writes so far, and then stops it from applying further writes. Calling this
   * again lets it catch up once more.
   */
  hold(standby: NodeId): Promise<void>
  /**
   * Sets how a node responds. The active node returns 500 as a `plain-standby`, and 503 for writes if it is
   * `overloaded`.
   */
  setCondition(node: NodeId, condition: 'normal' | 'plain-standby' | 'overloaded'): Promise<void>
  /**
   * Turns the rate limit on or off. After it is turned on, the active node must return 429 for at least the next
   * request.
   */
  setRateLimit(isReached: boolean): Promise<void>
  stepDown(node: NodeId): Promise<void>
  kill(node: NodeId): Promise<void>
}
