/** What the report of a sweep needs to run each point again. */

import type { Coordinates } from '@fourtwelve/comparison'
import type { SweepPoint } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import type { SweepRuns } from '../page/comparison-data.ts'
import type { CoordinatesOf } from './sweep.ts'

interface SweptWorkload {
  readonly coordinatesOf: CoordinatesOf
  readonly scenarioAt: (at: Coordinates) => Scenario
  readonly commandAt: (at: Coordinates, mitigation: string) => string
}

/** Points that differ only in their lag share a scenario, because the page can set a lag. */
export function sweepRuns(
  points: readonly SweepPoint[],
  { coordinatesOf, scenarioAt, commandAt }: SweptWorkload,
): SweepRuns {
  const keyOf = ({ standbys, rate }: Coordinates): string => `${standbys} ${rate}`
  const places = new Map(points.map(coordinatesOf).map((at) => [keyOf(at), at]))
  const keys = [...places.keys()]
  return {
    scenarios: [...places.values()].map(scenarioAt),
    runAt(point, mitigation) {
      const at = coordinatesOf(point)
      return { scenario: keys.indexOf(keyOf(at)), lag: at.lag, mitigation, command: commandAt(at, mitigation) }
    },
  }
}
