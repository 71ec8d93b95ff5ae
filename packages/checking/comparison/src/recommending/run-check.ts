/** Defines the result of checking a mitigation as `run --mitigation` would. The package `verdict` makes that check. */

import type { Mitigation } from '../mitigations/mitigation.ts'

export interface RunCheck {
  /** Whether a job fails or reads a stale value, even if the file allows that. */
  readonly harmsJobs: boolean
  /**
   * The thresholds that were missed. A `value` is null if the first run met the threshold, and only a repeat missed it.
   */
  readonly missed: readonly { readonly text: string; readonly value: number | null }[]
  /** These thresholds were not judged, for example because the file's run is too long to repeat. */
  readonly unchecked: readonly string[]
}

export type CheckInRun = (mitigation: Mitigation) => RunCheck | Promise<RunCheck>
