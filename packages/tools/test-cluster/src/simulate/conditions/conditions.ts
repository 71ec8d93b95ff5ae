/**
 * Defines the conditions of a run (lag, routing and faults) as plain JSON. `anyConditions` generates them, and
 * `simulate` accepts them as options.
 */

// This type is imported from a single file, because the types of its whole package depend on zod, which users do not
// have.
import {
  PLANNED_FAULTS as NODE_FAULTS,
  type PlannedFaultName as NodeFaultName,
} from '@fourtwelve/scenario/condition-bounds'

export type { NodeFaultName }
export type PlannedFaultName = NodeFaultName | 'overload' | 'rate-limit' | 'redirect' | 'lost-response'

export const PLANNED_FAULTS: readonly PlannedFaultName[] = [
  ...NODE_FAULTS,
  'overload',
  'rate-limit',
  'redirect',
  'lost-response',
]

export const isNodeFault = (fault: PlannedFaultName): fault is NodeFaultName =>
  NODE_FAULTS.some((name) => name === fault)

export const hasDuration = (fault: PlannedFaultName): boolean =>
  !['step-down', 'redirect', 'lost-response'].includes(fault)

export const WORST_CASE = 'worst-case'

/** The kinds of requests are numbered up to this number, and then from 1 again. */
export const REQUEST_KINDS_MAX = 30

/** A fault that is injected when the program sends a particular request. */
export interface PlannedFault {
  /**
   * The kind of fault. After a `crash`, the node restarts when the time in `for` has passed. A `partition` cuts a node
   * off from the other nodes, but not from clients. `kill` is another name for `crash`.
   */
  readonly fault: PlannedFaultName | 'kill'
  /** The number of the request that triggers the fault. The program's first request is 1. */
  readonly request: number
  /**
   * Makes the fault wait, from `request` on, for a request of this kind. A kind is a method and a path, and kinds are
   * numbered from 1 in the order in which the program first sends them.
   */
  readonly requestKind?: number
  /**
   * The delay between sending the request and injecting a `step-down`, `crash`, `pause` or `partition`, such as
   * `300us`. Other faults ignore it. By default, the fault is injected just before the request.
   */
  readonly after?: string
  /**
   * The node that a `step-down`, `crash`, `pause` or `partition` affects: `active`, `standby`, or a name such as `n1`.
   * Other faults ignore it. Default: `active`.
   */
  readonly node?: string
  /**
   * How long the fault lasts, such as `3s`. It is ignored for `step-down`, `redirect` and `lost-response`. By default,
   * the fault lasts until the run ends.
   */
  readonly for?: string
}

export interface Conditions {
  readonly standbys?: number
  readonly clusters?: number
  /**
   * The replication lag: either one duration for all standbys, or a default and a duration for each replication link.
   */
  readonly lag: string | { readonly default: string; readonly links: Readonly<Record<string, string>> }
  readonly route: readonly string[]
  readonly faults: readonly PlannedFault[]
  /**
   * The time until the load balancer notices a crash. It is present only if `faults` has a crash and the time is not 0.
   */
  readonly healthCheck?: string
  /** The seed of the simulation. It is left out if it is 1, the default. */
  readonly seed?: number
}

export interface Bounds {
  /** The range of each standby's lag. Default: `0s..5s`. */
  readonly lag?: string
  /**
   * Each run gets up to six faults of these kinds, or up to three if `requests` is a number. `kill` is another name for
   * `crash`. Default: none.
   */
  readonly faults?: readonly (PlannedFaultName | 'kill')[]
  /** The range of a fault's duration. Default: `0s..5s`. */
  readonly outage?: string
  /** The range of the time until the load balancer notices a crash. Default: `0s..2s`. */
  readonly healthCheck?: string
  /**
   * With `all`, the faults are spread over the kinds of requests, however long the program runs. A number limits them
   * to that many of the program's first requests, including retries. Default: `all`.
   */
  readonly requests?: number | 'all'
  /** The number of performance standbys in each cluster. Default: 2. */
  readonly standbys?: number
  /** The number of clusters, which are connected by performance replication. Default: 1. */
  readonly clusters?: number
}
