/** The result of a run, from which its reports are written. */

import type { RangeCheck, RunEvaluation, Scenario, ScenarioRun, UnmetCondition } from '@fourtwelve/scenario'
import type { ConditionOutcome } from '@fourtwelve/scenario/simulated'

export interface RunReport {
  readonly scenario: Scenario
  readonly seed: number
  readonly runtime: 'simulation' | 'live'
  /** Digest of all events. Null for a live run, which is not deterministic. */
  readonly fingerprint: string | null
  /** The number of simulated events, or of history records in a live run. */
  readonly events: number
  readonly run: ScenarioRun
  /** `evaluation` has the results of the first run, but its verdict also covers the further runs in `range`. */
  readonly evaluation: RunEvaluation
  /** `range` says what is known about the other lags, if the run has passed with only a part of its range of lags. */
  readonly range?: ReportedRange
  /** `unmet` has the other conditions that the file states, and that a passing run has not met. */
  readonly unmet?: readonly ReportedCondition[]
  readonly live?: LiveConditions
}

export type LiveReport = RunReport & { readonly live: LiveConditions }

/** Says in which ways a live run has differed from what its scenario states. */
interface LiveConditions {
  /** `overload` is the message that the machine did not keep up with the jobs, or null if it did. */
  readonly overload: string | null
  readonly isP99Disturbed: boolean
  /** `whyStopped` is the message that the backlog has reached its limit, or null if all jobs were started. */
  readonly whyStopped: string | null
  /** These keys of the scenario differ from their defaults, but had no effect. */
  readonly notApplied: readonly string[]
}

/** `repro` is the command that shows the harm, or null if there is none. */
export type ReportedCondition = UnmetCondition & ConditionOutcome & { readonly repro: string | null }

export interface ReportedRange extends RangeCheck {
  /** `repro` is the command that shows the failure or the doubt, or null if there is neither. */
  readonly repro: string | null
}
