/** What nodes know of the lag and the clocks of standbys. See `echo.ts`. */

import { micros, type Micros, type NodeId } from '@fourtwelve/protocol'

/** What a standby knows of its lag and its clock, in milliseconds. Named as in `sys/health`. */
export interface Gauges {
  /** The round-trip time of the last echo request to the active node. */
  readonly echo_duration_ms: number
  /** The active node's clock minus the standby's, when the reply to the last echo arrived. */
  readonly clock_skew_ms: number
  /**
   * The standby's clock minus the time in the last canary that it has applied. If the clocks agree, this is the lag
   * plus the time since it applied that canary.
   */
  readonly replication_primary_canary_age_ms: number
}

export interface EchoState {
  /** When the next canary (active node) or echo (standby) is due, in monotonic time. */
  dueAt: Micros
  /** On a standby, the round-trip time and the clock skew that its last echo measured. */
  duration: Micros
  skew: Micros
  /** On the active node, the gauges that each standby last sent, and when they arrived. */
  readonly standbys: Map<NodeId, { readonly gauges: Gauges; readonly at: Micros }>
}

export const createEchoState = (): EchoState => ({
  dueAt: micros(0),
  duration: micros(0),
  skew: micros(0),
  standbys: new Map(),
})

export const NO_GAUGES: Gauges = { echo_duration_ms: 0, clock_skew_ms: 0, replication_primary_canary_age_ms: 0 }
