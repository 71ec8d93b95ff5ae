/** Collects the scenarios and commands with which a sweep's page repeats each point. */

import type { Coordinates } from '@fourtwelve/comparison'
import { keyOf, type SweepPoint } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import type { Mask } from '../../masking/mask.ts'
import { maskScenario } from '../../masking/same-result.ts'
import { NO_RUNS, WITHOUT_VALUES, type SweepRuns } from '../../sweep-results/sweep-runs.ts'
import type { CoordinatesOf } from './run-curves.ts'

interface SweptWorkload {
  readonly coordinatesOf: CoordinatesOf
  readonly scenarioAt: (at: Coordinates) => Scenario
  readonly commandAt: (at: Coordinates, mitigation: string) => string
}

export function collectRuns(
  swept: readonly SweepPoint[],
  { coordinatesOf, scenarioAt, commandAt }: SweptWorkload,
  mask: Mask,
): SweepRuns {
  const scenarios: Record<string, Scenario> = {}
  const points = { ...NO_RUNS.points }
  for (const point of swept) {
    const at = coordinatesOf(point)
    // Points that differ only in their lag share a scenario. In a sweep of a file, each point has its own scenario,
    // because its lag can also be a range.
    const { lag, ...others } = at
    const shared = point.values === undefined ? others : at
    const scenario = JSON.stringify(shared)
    const embedded = scenarios[scenario] ?? maskScenario(scenarioAt(shared), mask)
    if (embedded === null) return WITHOUT_VALUES
    scenarios[scenario] = embedded
    for (const { mitigation } of point.rows)
      points[keyOf(point, mitigation)] = {
        scenario,
        lag: shared === at ? undefined : lag,
        mitigation,
        command: mask.text(commandAt(at, mitigation)),
      }
  }
  return { scenarios, points }
}
