/** What the thread of a live node can ask of it. */

import type { ActiveFaults, ApplyGate, SendResult, Subscriber } from '@fourtwelve/runtime-contract'
import type { LinkId, Micros, NodeId, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import type { NodeEvent, NodeState, PeerMessage } from '@fourtwelve/vault-node'

export interface LiveNode {
  readonly state: NodeState
  /** Handles a request of a client. With the `id` 0, the node picks one. */
  serve(id: number, request: VaultRequest, onResult: (result: SendResult) => void, subscriber?: Subscriber): void
  isPermitted(request: VaultRequest): boolean
  receive(from: NodeId, message: PeerMessage): void
  /** A forwarded request or RPC has failed. */
  loseCall(call: number): void
  connected(peer: NodeId): void
  disconnected(peer: NodeId): void
  /** To be called by the storage. */
  flushed(through: WalIndex): void
  /** The faults of this node and of its links. */
  readonly faults: ActiveFaults
  /** Changes the apply gate, if the node follows the log over this link now. */
  changeGate(link: LinkId, change: (gate: ApplyGate, now: Micros) => void): void
  /** Delays every flush. */
  slowDisk(by: Micros): void
  /** Delays every apply. */
  slowApply(by: Micros): void
  /** Positive: its clock is ahead. */
  setSkew(by: Micros): void
  handle(event: NodeEvent): void
  /** Call it once the node is linked. */
  begin(): void
  /** Ends `awaitsStart`. The timeouts of all nodes count from the same time. */
  start(at: Micros): void
  /** Events wait until `resume`. */
  pause(): void
  resume(): void
  /** Ignores all further events. Pending and later requests are lost, with this reason. */
  stop(reason: string): void
}
