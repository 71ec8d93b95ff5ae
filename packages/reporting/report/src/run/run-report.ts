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
  /** The results are those of this run, but the verdict also covers `range`. */
  readonly evaluation: RunEvaluation
  /** What is known about the other lags, if the run has passed with only a part of its range of lags. */
  readonly range?: ReportedRange
}

export interface ReportedRange extends RangeCheck {
  /** The command that shows the failure, or null if there is none. */
  readonly repro: string | null
}
