/** Runs the curves of a sweep. */

import { isList, rateOf, type Axis, type Coordinates, type Mitigation, type Range } from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { keyOf, listKeptLags, type Place, type SweepPoint, type SweepRow } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'

/** One mitigation, at fixed values of all axes but one. */
export interface Curve {
  readonly mitigation: Mitigation
  readonly at: Coordinates
}

export interface MeasuredValue {
  readonly x: number
  readonly row: SweepRow
}

/** What a sweep varies: a scenario file, or the built-in jobs. */
export interface Subject {
  readonly scenarioAt: (at: Coordinates) => Scenario
  /** Returns the fields that a point has besides those of its scenario. */
  readonly describePlace: (at: Coordinates) => Pick<Place, 'values'>
  /** Returns the values of a range to run next, or none if the curve is finished. */
  readonly search: (range: Range, measured: readonly MeasuredValue[]) => readonly number[]
  /** Returns the command that repeats a point. */
  readonly writeCommand: (at: Coordinates, mitigation: Mitigation['name']) => string
}

export type MeasureRow = (at: Coordinates, mitigation: Mitigation) => Promise<SweepRow>

export interface SweepOptions {
  readonly subject: Subject
  readonly measureRow: MeasureRow
  readonly curves: readonly Curve[]
  readonly axis: Axis
  readonly replacesLinks: boolean
  /** The points from an earlier run of the same sweep, which are not simulated again. */
  readonly known: readonly SweepPoint[]
  /** Gets each new point, in no particular order. */
  readonly onPoint: (point: SweepPoint, progress: SweepProgress) => void
}

interface SweepProgress {
  /** The number of finished points, including those from an earlier run. */
  readonly points: number
  readonly finishedCurves: number
}

/**
 * Returns a point's values on the axes. The point itself has the total rate, whereas the axis has the rate per client.
 */
export type CoordinatesOf = (point: SweepPoint) => Coordinates

export interface Visited {
  readonly coordinatesOf: CoordinatesOf
  /** These points have no rows. They add `kept_lags` to the points that an earlier release has saved. */
  readonly places: readonly SweepPoint[]
}

/** Only this many curves run at once, because each keeps the scenarios of its points in memory. */
const RUNNING_CURVES_MAX = 32

export async function sweep(options: SweepOptions): Promise<Visited> {
  const { subject, axis } = options
  const places: SweepPoint[] = []
  const coordinates = new Map<string, Coordinates>()
  const known = new Map(options.known.flatMap((point) => point.rows.map((row) => [keyOf(point, row.mitigation), row])))
  let points = 0
  let finishedCurves = 0

  const measure = async ({ mitigation, at }: Curve, x: number): Promise<MeasuredValue> => {
    const here = { ...at, [axis.name]: x }
    const place: Place = {
      ...placeOf(subject.scenarioAt(here)),
      ...(options.replacesLinks && { replaces_links: true }),
      ...subject.describePlace(here),
    }
    coordinates.set(keyOf(place), here)
    const earlier = known.get(keyOf(place, mitigation.name))
    const row = earlier ?? (await options.measureRow(here, mitigation))
    points += 1
    if (earlier === undefined) options.onPoint({ ...place, rows: [row] }, { points, finishedCurves })
    else places.push({ ...place, rows: [] })
    return { x, row }
  }

  const runCurve = async (curve: Curve): Promise<void> => {
    const measured: MeasuredValue[] = []
    const listNext = (): readonly number[] => listNextValues(subject, axis, measured)
    // This loop ends, because the number of points of a curve is limited.
    for (let values = listNext(); values.length > 0; values = listNext())
      measured.push(...(await Promise.all(values.map((x) => measure(curve, x)))))
    finishedCurves += 1
  }

  const waiting = options.curves.values()
  const runCurves = async (): Promise<void> => {
    for (const curve of waiting) await runCurve(curve)
  }
  await Promise.all(Array.from({ length: RUNNING_CURVES_MAX }, runCurves))
  return { coordinatesOf: (point) => coordinates.get(keyOf(point)) ?? {}, places }
}

export function listNextValues(
  { search }: Subject,
  { values }: Axis,
  measured: readonly MeasuredValue[] = [],
): readonly number[] {
  if (!isList(values)) return search(values, measured)
  return measured.length === 0 ? values : []
}

function placeOf(scenario: Scenario): Place {
  const lag = scenario.lag.default
  const isConstant = lag.kind === 'sampled' && lag.distribution.dist === 'constant'
  const kept = listKeptLags(scenario)
  return {
    lag_ms: isConstant ? lag.distribution.value / MICROS_PER_MS : null,
    standbys: scenario.topology[0].standbys,
    jobs_per_second: rateOf(scenario),
    ...(kept.length === 0 ? {} : { kept_lags: kept }),
  }
}
