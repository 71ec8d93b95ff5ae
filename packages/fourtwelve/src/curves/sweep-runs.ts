/** What a sweep's report needs to repeat each point. Saved shards include it, because `merge` has no scenario file. */

import type { Coordinates } from '@fourtwelve/comparison'
import type { PointRun } from '@fourtwelve/page'
import type { SweepPoint } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import { keyOf, type CoordinatesOf } from './sweep.ts'

export interface SweepRuns {
  /** Points that differ only in their lag share a scenario, because the page can set a lag. */
  readonly scenarios: Readonly<Record<string, Scenario>>
  /** The runs, with keys from `keyOf`. Each `scenario` is a key of `scenarios`. */
  readonly points: Readonly<Record<string, Omit<PointRun, 'scenario'> & { readonly scenario: string }>>
}

export const NO_RUNS: SweepRuns = { scenarios: {}, points: {} }

interface SweptWorkload {
  readonly coordinatesOf: CoordinatesOf
  readonly scenarioAt: (at: Omit<Coordinates, 'lag'>) => Scenario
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
    const { lag, ...others } = at
    const scenario = JSON.stringify(others)
    scenarios[scenario] ??= scenarioAt(others)
    for (const { mitigation } of point.rows)
      points[keyOf(point, mitigation)] = { scenario, lag, mitigation, command: commandAt(at, mitigation) }
  }
  return { scenarios, points }
}

export const joinRuns = (parts: readonly SweepRuns[]): SweepRuns => ({
  scenarios: Object.fromEntries(parts.flatMap(({ scenarios }) => Object.entries(scenarios))),
  points: Object.fromEntries(parts.flatMap(({ points }) => Object.entries(points))),
})
