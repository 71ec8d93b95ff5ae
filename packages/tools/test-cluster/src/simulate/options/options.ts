/** What `simulate` takes, and what it gives the program. */

import type { ClusterOptions } from '../../fixture/cluster-options.ts'
import type { ControlMethods } from '../../fixture/test-control.ts'
import type { PlannedFault } from '../conditions/conditions.ts'

export interface SimulateOptions extends ClusterOptions {
  /** Decides random lags, elections, tokens and `Math.random`. Default: 1. */
  readonly seed?: number
  /**
   * The node for each request to `url`: `active`, `worst-case`, or one such as `n1`. The list repeats. An empty one is
   * `['worst-case']`, which is also the default. It excludes `balancer`.
   */
  readonly route?: readonly string[]
  readonly faults?: readonly PlannedFault[]
  /** The time until the load balancer notices a crash. Until then, the node's requests get 502. Default: `0s`. */
  readonly healthCheck?: string
  /** Writes the HTML report of a failed run to this file. After a property, the file shows the counterexample. */
  readonly report?: string
  /** The time for a request to reach its node, and for the response to return. Default: `0s`. */
  readonly latency?: string
  /** What does not fail the run: timers that are left, and requests that never succeed or are not simulated. */
  readonly allow?: readonly ('timers' | 'failed-requests' | 'not-simulated')[]
  /** A program that passes one of these counts as endless. */
  readonly limits?: {
    /** Simulated time. Default: `30h`. */
    readonly time?: string
    /** Default: 2,000. */
    readonly requests?: number
    /** Timers that fire. Default: 20,000. */
    readonly timers?: number
  }
}

export interface SimulatedRequest {
  /** When it was sent, in milliseconds since the start. */
  readonly time: number
  /** Null if the load balancer found no node. */
  readonly node: string | null
  readonly method: string
  /** Without `/v1/` and the query, such as `secret/data/app`. */
  readonly path: string
  /** Null without a response. */
  readonly status: number | null
  /** Whether it is a stale read: its node lacked an acknowledged write to what it read. */
  readonly stale: boolean
}

export interface SimulatedCluster extends Omit<ControlMethods, 'reset'> {
  /** For VAULT_ADDR: the address of the load balancer. It is the same in every run. */
  readonly url: string
  /** For VAULT_TOKEN: the root token. */
  readonly token: string
  /** Addresses of all nodes, from `n0`. */
  readonly addresses: readonly string[]
  /** Address of one node, such as `n1`. */
  address(this: void, node: string): string
  /** The requests of the program so far, in the order in which it sent them. */
  requests(this: void): readonly SimulatedRequest[]
  staleReads(this: void): readonly SimulatedRequest[]
}

export type Program<Result> = (cluster: SimulatedCluster) => Result | PromiseLike<Result>
