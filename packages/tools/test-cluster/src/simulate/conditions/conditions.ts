/** The conditions of a run, as plain JSON: what `anyConditions` yields, and `simulate` takes. */

// The types of the whole package need zod, which users do not get.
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

/** A fault that comes with a request of the program. */
export interface PlannedFault {
  /** A node that has crashed restarts. A partition cuts a node off from the other nodes, but not from clients. */
  readonly fault: PlannedFaultName
  /** The number of the request, from 1. */
  readonly request: number
  /** How long after that request was sent the fault comes, such as `300us`. Default: just before the request. */
  readonly after?: string
  /** `active`, `standby`, or a node such as `n1`. Default: `active`. */
  readonly node?: string
  /** How long the fault lasts, unless it is a step-down, a redirect or a lost response. Default: to the end. */
  readonly for?: string
}

export interface Conditions {
  readonly standbys?: number
  readonly clusters?: number
  /** One lag for all standbys, or one for each. */
  readonly lag: string | { readonly default: string; readonly links: Readonly<Record<string, string>> }
  readonly route: readonly string[]
  readonly faults: readonly PlannedFault[]
  /** Present only with a crash that the load balancer notices late. */
  readonly healthCheck?: string
  /** Absent if it is 1. */
  readonly seed?: number
}

export interface Bounds {
  /** The range of each standby's lag. Default: `0s..5s`. */
  readonly lag?: string
  /** The faults that may come, up to three in a run. Default: none. */
  readonly faults?: readonly PlannedFaultName[]
  /** The range of the time that a fault lasts. Default: `0s..5s`. */
  readonly outage?: string
  /** The range of the time until the load balancer notices a crash. Default: `0s..2s`. */
  readonly healthCheck?: string
  /** Faults come with the first so many requests. Default: 10. */
  readonly requests?: number
  /** Default: 2. */
  readonly standbys?: number
  /** Default: 1. */
  readonly clusters?: number
}
