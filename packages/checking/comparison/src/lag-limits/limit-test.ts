/** A limit test is an attempt to refute a lag limit with jobs that the search for that limit does not include. */

import type { Micros } from '@fourtwelve/protocol'
import { constantLag } from '@fourtwelve/runtime-contract'
import type { Scenario } from '@fourtwelve/scenario'
import type { JobTotals } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'

/**
 * What makes a job fail above a lag limit:
 * - `timing`: the job reaches a lagging standby at the worst moment.
 * - `step-down`: its connection stays on a former active node.
 * - `first-login`: a user's first login stores an entity, even with batch tokens.
 * - `secondary-login`: a secondary cluster lacks that entity, which the primary stores.
 * - `shared-data`: the standby lacks what another job has written.
 * - `outage`: a fault of the file disturbs the node that the job uses.
 * - `own-jobs`: the file's jobs fail when they run together, at their own rates.
 * - `write-peak`: a peak of writes removes the version that the job has saved.
 */
export type Weakness =
  | 'timing'
  | 'step-down'
  | 'first-login'
  | 'secondary-login'
  | 'shared-data'
  | 'outage'
  | 'own-jobs'
  | 'write-peak'

/** A test refutes a lag if more jobs are harmed in its `plan` than in its `control`. */
export interface LimitTest {
  readonly weakness: Weakness
  readonly plan: (lag: Micros) => Scenario
  /** Returns the same jobs on the active node, which shows the failures that no mitigation could prevent. */
  readonly control: (lag: Micros) => Scenario
  /** A lag above which the test may pass again, so that it must also be tried below this lag. */
  readonly hiddenAbove?: Micros | undefined
  /** The test is skipped at this lag and below, because real jobs can have its timing only at a higher lag. */
  readonly onlyAbove?: number
  /** Whether stale reads are ignored, because the jobs are allowed to miss the write that the test adds. */
  readonly countsOnlyFailures?: boolean
  /** Whether real jobs may never have the test's timing. A failure then makes the limit unknown instead of lower. */
  readonly isHypothetical?: boolean
}

export interface LimitSearch {
  /** How long a job takes without lag. */
  readonly jobTime: Micros
  readonly run: RunWorkload
  /** Whether a job that reads a stale value still counts as working. */
  readonly allowsStale?: boolean
}

export const countHarmedJobs = ({ failed, missedWrites }: JobTotals, allowsStale: boolean = false): number =>
  failed + (allowsStale ? 0 : missedWrites)

export const withConstantLag = (scenario: Scenario, lag: Micros): Scenario => ({
  ...scenario,
  lag: { default: constantLag(lag), links: [] },
})
