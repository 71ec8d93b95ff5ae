/** An unlucky run is a scenario in which a sampler has chosen what its file leaves to chance. */

import type { NodeId } from '@fourtwelve/protocol'

export interface UnluckyRun {
  /** `--unlucky` takes this number to repeat the run. */
  readonly number: number
  /** Each node has a number from 0 for its earliest campaign after a fault to 1 for its latest. */
  readonly campaignShares?: readonly (readonly [NodeId, number])[] | undefined
}

/** A choice that is absent is left to the seed. */
export interface DrawnJob {
  /** The load balancer sends each request of the flow to its node here, if it counts that node as healthy. */
  readonly nodes: readonly NodeId[]
  /** This number from 0 to 1 selects the job's pauses from their lists. */
  readonly pauses?: number | undefined
  /** This number goes from 0 for the shortest waits between retries to 1 for the longest. */
  readonly jitter?: number | undefined
  /**
   * The job retries at this time of the run, if the time lies between the shortest and the longest wait that its client
   * allows. The sampler uses this to send a retry near the end of an election.
   */
  readonly preferredRetryTime?: number | undefined
}
