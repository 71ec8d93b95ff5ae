/** Defines the operations that a node's thread can call on its live node. */

import type { ActiveFaults, ApplyGate, SendResult, Subscriber } from '@fourtwelve/runtime-contract'
import type { LinkId, Micros, NodeId, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import type { NodeEvent, NodeState, PeerMessage } from '@fourtwelve/vault-node'

export interface LiveNode {
  readonly state: NodeState
  /** Handles a client's request. If `id` is 0, the node assigns a request id. */
  serve(id: number, request: VaultRequest, onResult: (result: SendResult) => void, subscriber?: Subscriber): void
  isPermitted(request: VaultRequest): boolean
  /** Judges the 403s that standbys have posted until now (`lag-notes.ts`). */
  judgeDenials(): void
  receive(from: NodeId, message: PeerMessage): void
  /** Notifies the node that one of its forwarded requests or RPCs has failed. */
  loseCall(call: number): void
  connected(peer: NodeId): void
  disconnected(peer: NodeId): void
  /** The storage calls this when the log is on disk up to `through`. */
  flushed(through: WalIndex): void
  /** The faults of this node and of its links. */
  readonly faults: ActiveFaults
  /** Changes the apply gate, if the node follows the log over this link now. */
  changeGate(link: LinkId, change: (gate: ApplyGate, now: Micros) => void): void
  /** Delays every flush. */
  slowDisk(by: Micros): void
  /** Adds a delay to the lag of every entry. */
  slowApply(by: Micros): void
  /** Returns the current lag of this node as a standby, including what faults add to it. */
  findLag(): Micros
  /** Shifts the node's clock. A positive skew puts the clock ahead. */
  setSkew(by: Micros): void
  handle(event: NodeEvent): void
  /** Handles what has become due through a jump of the clock, which the timers of Node.js do not notice. */
  fireTimers(): void
  /** Gives the node its first event, so that it sets its timers. Call this once, when the node is set up. */
  begin(): void
  /**
   * Starts a node that was created with `awaitsStart`. The election timeouts of all nodes count from the same
   * running time `at`.
   */
  start(at: Micros): void
  /** Returns the monotonic time of the node's last step. */
  steppedAt(): Micros
  isPaused(): boolean
  /** Events wait until `resume`. */
  pause(): void
  resume(): void
  /** Ignores all further events. Pending and later requests are lost, with this reason. */
  stop(reason: string): void
}
