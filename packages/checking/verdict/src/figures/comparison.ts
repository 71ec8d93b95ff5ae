/** Defines the two sides of a comparison with a baseline, and its outcome as `--json` prints it. */

import type { Finding } from '@fourtwelve/checker'
import type { JsonObject } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import type { Figure, FigureChange, Tolerances } from './figures.ts'
import type { Sample, Samples, SavedSample } from './sample.ts'

/** Describes the release and the seed that have produced a result. Only live figures also have a date and a machine. */
export interface Origin {
  readonly version: string
  /** The seed is null for the built-in job of `bench`. */
  readonly seed: number | null
  readonly date?: string | undefined
  readonly machine?: { readonly cpu: string; readonly cores: number; readonly platform: string } | undefined
}

export const describeMachine = ({ machine }: Origin): string =>
  machine === undefined ? 'a simulation' : `${machine.cpu}, ${machine.cores} cores, ${machine.platform}`

export interface Definition {
  readonly scenario: Scenario
  /** The scenario's file as plain data, with its flags applied. */
  readonly written: JsonObject
}

/** One side of a comparison: a file of `run`, a row of `bench`, or the counterpart of either in the baseline. */
export interface Side<One extends SavedSample = Sample> {
  readonly origin: Origin
  /**
   * The side's scenario. If it is null, the side cannot be simulated again, and only its saved figures are compared.
   */
  readonly definition: Definition | null
  /** The samples of the side's own run. The map is empty if the scenario has not been run. */
  readonly samples: Samples<One>
  /** For a live side, the samples of one simulation of the same scenario, which the machine's load cannot affect. */
  readonly simulated?: Samples<One> | undefined
}

export interface ComparedFigures {
  /** The origin of the baseline. */
  readonly origin: Origin
  readonly tolerance: number
  /** The figures that have a tolerance of their own. A tolerance of null accepts any change. */
  readonly tolerances: Readonly<Partial<Record<Figure, number | null>>>
  readonly changes: readonly FigureChange[]
  /** The changes in the simulations of both scenarios. This field is present only if `changes` has live figures. */
  readonly simulated_changes?: readonly FigureChange[]
  /**
   * Says how both scenarios were simulated. `seeds` is 0 if no simulation was needed, because their jobs are the same.
   */
  readonly simulation?: {
    readonly seeds: number
    readonly duration_ms: number
    readonly jobs: Readonly<Record<string, number>>
  }
  /** Each text names a change in the scenario, such as `lag: 40ms to 10ms`. */
  readonly edits: readonly string[]
}

export const listTolerances = ({
  common,
  byFigure,
}: Tolerances): Pick<ComparedFigures, 'tolerance' | 'tolerances'> => ({
  tolerance: common,
  tolerances: Object.fromEntries(
    Object.entries(byFigure).map(([figure, share]) => [figure, share === Infinity ? null : share]),
  ),
})

/** The compared figures, or in `why_not` whole sentences that say why nothing was compared. */
export type BaselineComparison = ComparedFigures | { readonly why_not: string }

export interface Compared {
  readonly comparison: BaselineComparison
  readonly findings: readonly Finding[]
}

export const isCompared = (comparison: BaselineComparison | undefined): comparison is ComparedFigures =>
  comparison !== undefined && 'changes' in comparison
