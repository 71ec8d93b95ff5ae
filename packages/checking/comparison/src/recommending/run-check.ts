/** Defines what `run --mitigation` says about a mitigation. The package `verdict` finds that out. */

import type { Mitigation } from '../mitigations/mitigation.ts'

export interface RunCheck {
  /** This flag is true if a job fails or reads a stale value, even if the file allows that. */
  readonly harmsJobs: boolean
  /** The `value` of a missed threshold is null if only a repeat of the run has missed it. */
  readonly missed: readonly { readonly text: string; readonly value: number | null }[]
  /** These thresholds were not judged, for example because the file's run is too long to repeat. */
  readonly unchecked: readonly string[]
}

export type CheckInRun = (mitigation: Mitigation) => RunCheck | Promise<RunCheck>
