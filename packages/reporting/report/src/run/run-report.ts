/** The result of a run, from which its reports are written. */

import type { RangeCheck, RunEvaluation, Scenario, ScenarioRun } from '@fourtwelve/scenario'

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
}

export interface ReportedRange extends RangeCheck {
  /** `repro` is the command that shows the failure, or null if no further run has failed. */
  readonly repro: string | null
}
