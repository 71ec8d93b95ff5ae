/**
 * A scheduled job leaves nothing to chance: its start, its nodes and its waits are chosen in advance, and it takes the
 * shortest pauses of its flow. Only `compare` schedules jobs, to test a lag limit.
 */

import type { Micros, NodeId } from '@fourtwelve/protocol'

export interface ScheduledJob {
  /** The job's number among the jobs of its client decides its session. */
  readonly nth: number
  /**
   * The start is null if the job follows the previous job of its session in a closed loop. The reader of a hand-over
   * always starts with its writer.
   */
  readonly startsAt: Micros | null
  readonly requests: readonly ScheduledRequest[]
}

export interface ScheduledRequest {
  /** All attempts go to this node. If it is null, the request and the client's routing decide. */
  readonly node: NodeId | null
  /** If this is true, the attempts go to another node while the load balancer counts `node` as unhealthy. */
  readonly skipsUnhealthyNode?: boolean
  /** Each retry has a number from 0 for its shortest wait to 1 for its longest. The default is 0. */
  readonly jitters?: readonly number[]
  readonly notBefore?: Micros
  readonly otherWrite?: OtherWrite
}

/** This write stands for that of any other job. It advances the log, but changes nothing that a job reads. */
export interface OtherWrite {
  /** The write comes just before the request is sent, or just after its response. */
  readonly place: 'before' | 'after'
  /** The scheduled job learns the index of a shared write. */
  readonly isShared: boolean
  /** If this flag is set, the write goes to the request's node instead of the active node. */
  readonly isOnSameNode?: boolean
}
