/** What a sweep's report needs to repeat each point. Saved shards include it, because `merge` has no scenario file. */

import type { Coordinates } from '@fourtwelve/comparison'
import type { PointRun } from '@fourtwelve/page'
import { keyOf, type SweepPoint } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import type { CoordinatesOf } from './sweep.ts'

export interface SweepRuns {
  /** Points that differ only in their lag share a scenario, because the page can set a lag. */
  readonly scenarios: Readonly<Record<string, Scenario>>
  /** The runs, with keys from `keyOf`. Each `scenario` is a key of `scenarios`. */
  readonly points: Readonly<Record<string, Omit<PointRun, 'scenario'> & { readonly scenario: string }>>
}

export const NO_RUNS: SweepRuns = { scenarios: {}, points: {} }

interface SweptWorkload {
  readonly coordinatesOf: CoordinatesOf
  readonly scenarioAt: (at: Coordinates) => Scenario
  readonly commandAt: (at: Coordinates, mitigation: string) => string
}

export function sweepRuns(
  swept: readonly SweepPoint[],
  { coordinatesOf, scenarioAt, commandAt }: SweptWorkload,
): SweepRuns {
  const scenarios: Record<string, Scenario> = {}
  const points = { ...NO_RUNS.points }
  for (const point of swept) {
    const at = coordinatesOf(point)
    // Points that differ only in their lag share a scenario. In a sweep over a path, each point has its own scenario,
    // because its lag can also be a range.
    const { lag, ...others } = at
    const shared = point.values === undefined ? others : at
    const scenario = JSON.stringify(shared)
    scenarios[scenario] ??= scenarioAt(shared)
    for (const { mitigation } of point.rows)
      points[keyOf(point, mitigation)] = {
        scenario,
        lag: shared === at ? undefined : lag,
        mitigation,
        command: commandAt(at, mitigation),
      }
  }
  return { scenarios, points }
}

export const joinRuns = (parts: readonly SweepRuns[]): SweepRuns => ({
  scenarios: Object.fromEntries(parts.flatMap(({ scenarios }) => Object.entries(scenarios))),
  points: Object.fromEntries(parts.flatMap(({ points }) => Object.entries(points))),
})
