/** Defines a condition that has not occurred in a run, such as a spike, and the repeats of the run that force it. */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { Scenario } from '../model/scenario.ts'
import type { Setting } from '../parse/set-value.ts'
import type { LagTrial } from './lag-trials.ts'

export interface UnmetCondition {
  readonly kind: 'spike' | 'repeated-fault' | 'fault-range' | 'step-range' | 'trace' | 'fault' | 'outage' | 'election'
  /** Names the condition, as in `its spikes of 2s`. The name is the same in every run of the file. */
  readonly name: string
  /** Whether the condition did occur in the run, although only in part, or possibly at a harmless moment. */
  readonly occurred: boolean
  /**
   * The duration that a run needs for the condition to occur without being forced, or null if no duration ensures that.
   */
  readonly needed: Micros | null
  /**
   * Rounds a duration up to a whole number of the periods at which spikes recur. The function is present only if all
   * periods are alike, so that the spikes affect the same share of jobs in every run of such a duration.
   */
  readonly roundToPeriods?: ((time: number) => number) | undefined
  /** The condition counts as tried after this many repeats. Any further repeats use other seeds. */
  readonly repeatsMin: number
  /** The repeats after the first `repeatsMin` may simulate this many events in all, unless the usual limit is lower. */
  readonly furtherEventsMax?: number
  /** A repeat counts only if the fault in this row of `faults` has taken effect. */
  readonly row?: number
  /** Removes the condition from the scenario of a repeat. */
  readonly remove?: (repeated: Scenario) => Scenario
  /** Returns the nth repeat, or null after the last one. `written` is the scenario file as plain data. */
  plan(nth: number, written: JsonObject): Repeat | null
}

export interface Repeat {
  /** The seed of the repeat, and the constant lags that replace the ranges under `lag`. */
  readonly trial: LagTrial
  readonly settings: readonly Setting[]
  /** The condition cannot affect a job that starts after this time. */
  readonly until: number
}
