/** Defines what the command `sweep` needs from a file or from the built-in jobs, besides what the curves need. */

import type { Axis, Coordinates, Mitigation, Workload } from '@fourtwelve/comparison'
import type { SweepHead } from '@fourtwelve/report'
import type { MeasureRow, Subject } from './run-curves.ts'
import type { ComparedWorkloadOptions } from '../../inputs/workload-options.ts'
import type { WorkloadPool } from '../../runners/pool.ts'

export interface SubjectOptions extends ComparedWorkloadOptions {
  readonly over: readonly Axis[]
}

export interface SweptSubject extends Subject {
  /** The fields that the subject adds to the head of the result. */
  readonly head: Pick<SweepHead, 'assumptions' | 'axes'>
  /** Returns the mitigations that get a curve unless `--only` names others. */
  readonly listMitigations: (workload: Workload) => readonly Mitigation[]
  /** Checks the first points, and returns the warnings. Throws UserError if the sweep cannot run. */
  readonly check: (places: readonly Coordinates[], mitigations: readonly Mitigation[]) => readonly string[]
  /** Returns whether one thread finishes sooner than several, for a sweep that begins with these points. */
  readonly isShort: (places: readonly Coordinates[]) => boolean
  readonly measureIn: (pool: WorkloadPool) => MeasureRow
}
