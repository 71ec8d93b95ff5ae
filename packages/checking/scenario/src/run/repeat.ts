/** Defines a condition that has not occurred in a run, such as a spike, and the repeats of the run that force it. */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { Scenario } from '../model/scenario.ts'
import type { Setting } from '../parse/set-value.ts'
import type { LagTrial } from './lag-trials.ts'

export interface UnmetCondition {
  readonly kind: 'spike' | 'repeated-fault' | 'fault-range' | 'step-range' | 'trace' | 'fault' | 'outage' | 'election'
  /** The name is the same in every run of the file, for example `its spikes of 2s`. */
  readonly name: string
  /** This flag is true if the run had the condition, but only in part, or maybe not at a moment at which it harms. */
  readonly occurred: boolean
  /** A run of this duration meets the condition by itself. It is null if no duration alone does. */
  readonly needed: Micros | null
  /** Rounds a duration up to whole periods. It is present if any such run has the same share of the condition. */
  readonly roundToPeriods?: ((time: number) => number) | undefined
  /** The condition counts as tried after this many repeats. Any further repeats use other seeds. */
  readonly repeatsMin: number
  /** The repeats after the first `repeatsMin` end after this many events, if that is less than the usual limit. */
  readonly furtherEventsMax?: number
  /** A repeat counts only if the fault in this row of `faults` has taken effect. */
  readonly row?: number
  /** Returns the scenario of a repeat without the condition. */
  readonly remove?: (repeated: Scenario) => Scenario
  /** Returns a repeat, or null after the last one. `written` is the file as plain data. */
  plan(nth: number, written: JsonObject): Repeat | null
}

export interface Repeat {
  /** The trial has the repeat's seed, and the constants that replace the ranges under `lag`. */
  readonly trial: LagTrial
  readonly settings: readonly Setting[]
  /** The condition cannot affect a job that starts after this time. */
  readonly until: number
}
