/** Where a node is in a failover. With the switch `failover: quick`, there are no transitions. */

import { micros, type Micros, type NodeId, type VaultRequest } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'

export interface FailoverState {
  /** During a transition, the node is the leader but handles no requests, like Vault while it holds its state lock. */
  transition: Teardown | Setup | null
  /**
   * Client requests that wait to be served. They arrived during a transition or behind a held request, or have awaited
   * an index.
   */
  readonly held: Queue<HeldRequest>
  /** The last node that has announced itself as active. It may be gone. */
  advertised: NodeId | null
  /** After the advertised node has refused a call, this node sends it no more until this monotonic time. */
  reconnectsAt: Micros
  /**
   * When the sleep after a step-down ends, in monotonic time, or null if the node does not sleep. A node that sleeps
   * takes part in Raft, but stays a standby even if it is elected.
   */
  sleepsUntil: Micros | null
  /** The connection is null on the active node, and on a former active node until it finds its successor. */
  haConnection: HaConnection | null
}

/** A standby's connection to the active node. Its times are monotonic, and leave out the stalls of the machine. */
interface HaConnection {
  readonly openedAt: Micros
  /** The last time at which the connection is known to have worked in both directions. */
  confirmedAt: Micros
}

interface HeldRequest {
  readonly id: RequestId
  readonly request: VaultRequest
  /**
   * Set if the request has already waited for an index. `headers` come from the rate limit check, which it has passed.
   */
  readonly resumed?: { readonly headers: ResolvedRequest['headers'] }
  /** Set once the request has waited for a standby on Consul storage to catch up. It is true if that wait failed. */
  readonly mayLackWrites?: boolean
}

/** The node is about to hand over its leadership. */
interface Teardown {
  readonly kind: 'teardown'
  /** When the teardown ends, in monotonic time. */
  readonly endsAt: Micros
  /** The calls from other nodes that will be refused when the teardown ends. */
  readonly calls: { readonly from: NodeId; readonly call: number }[]
}

/** The node has won an election. */
interface Setup {
  readonly kind: 'setup'
  /** When the setup ends, in monotonic time. Until the last setup entry is committed, this is only a timeout. */
  endsAt: Micros
  /** The number of setup entries that are written so far. */
  written: number
  /** The index of the setup entry that must be committed next, or null when all are committed. */
  awaited: number | null
}

export const createFailoverState = (advertised: NodeId | null): FailoverState => ({
  transition: null,
  held: new Queue(),
  advertised,
  reconnectsAt: micros(0),
  sleepsUntil: null,
  haConnection: null,
})
