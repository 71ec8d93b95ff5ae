/** What a sweep's report needs to repeat each point. Saved shards include it, because `merge` has no scenario file. */

import type { PointRun } from '@fourtwelve/page'
import type { Scenario } from '@fourtwelve/scenario'

export interface SweepRuns {
  /** This is true if there are no runs, because a scenario needs the secrets of `--set`. */
  readonly needs_values?: true
  /** Points that differ only in their lag share a scenario, because the page can set a lag. */
  readonly scenarios: Readonly<Record<string, Scenario>>
  /** The runs, with keys from `keyOf`. Each `scenario` is a key of `scenarios`. */
  readonly points: Readonly<Record<string, Omit<PointRun, 'scenario'> & { readonly scenario: string }>>
}

export const NO_RUNS: SweepRuns = { scenarios: {}, points: {} }
export const WITHOUT_VALUES: SweepRuns = { needs_values: true, ...NO_RUNS }

export const joinRuns = (parts: readonly SweepRuns[]): SweepRuns =>
  parts.some((part) => part.needs_values)
    ? WITHOUT_VALUES
    : {
        scenarios: Object.fromEntries(parts.flatMap(({ scenarios }) => Object.entries(scenarios))),
        points: Object.fromEntries(parts.flatMap(({ points }) => Object.entries(points))),
      }
