/** The events that a runtime passes to a node's `step`. */

import type { Micros, NodeId, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import type { PeerMessage } from './messages/peer-message.ts'
import type { RequestId } from './messages/resolved-request.ts'
import type { NodeCondition } from './state/node-state.ts'

export type NodeEvent =
  | { readonly kind: 'request'; readonly id: RequestId; readonly request: VaultRequest }
  /** The connection of a request that asked for a WebSocket has closed. The request has had its reply. */
  | { readonly kind: 'unsubscribe'; readonly id: RequestId }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: PeerMessage }
  /** The node's disk has everything up to `through`. */
  | { readonly kind: 'persisted'; readonly through: WalIndex }
  /** The replication lag has passed for everything up to `through`: it may be applied once it is here and committed. */
  | { readonly kind: 'release'; readonly through: WalIndex }
  /** On the active node of a secondary, the lag between the clusters has passed for everything up to `through`. */
  | { readonly kind: 'release-primary'; readonly through: WalIndex }
  /** The time of the last `wake` effect has come. */
  | { readonly kind: 'timer' }
  /** Continues work that was too long for one event. */
  | { readonly kind: 'continue' }
  /** A call to the active node will not be answered. */
  | { readonly kind: 'call-lost'; readonly call: number }
  | { readonly kind: 'connected'; readonly peer: NodeId }
  | { readonly kind: 'disconnected'; readonly peer: NodeId }
  /** The node's clock is set `skew` ahead. Raft's timeouts do not notice. */
  | { readonly kind: 'clock'; readonly skew: Micros }
  /** Hands the leadership over. */
  | { readonly kind: 'step-down' }
  /** How many entries the log shipper keeps for standbys that lag; null for the configured number. */
  | { readonly kind: 'shipper-buffer'; readonly entries: number | null }
  | { readonly kind: 'condition'; readonly condition: NodeCondition }
