/** The result of a run, from which its reports are written. */

import type { RunEvaluation, Scenario, ScenarioRun } from '@fourtwelve/scenario'

export interface RunReport {
  readonly scenario: Scenario
  readonly seed: number
  readonly runtime: 'simulation' | 'live'
  /** Digest of all events. Null for a live run, which is not deterministic. */
  readonly fingerprint: string | null
  /** The number of simulated events, or of history records in a live run. */
  readonly events: number
  readonly run: ScenarioRun
  readonly evaluation: RunEvaluation
}
