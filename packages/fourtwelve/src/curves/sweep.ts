/** Runs the curves of a sweep. */

import {
  addTotals,
  applyMitigation,
  explainFailuresWithoutLag,
  explainInvalidTotals,
  isSampleTooSmall,
  nextValues,
  countRunsInRound,
  simulateRun,
  rateOf,
  removeLag,
  type Axis,
  formatValue,
  isList,
  nextTriedValues,
  type Coordinates,
  type JobTotals,
  type Mitigation,
} from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import {
  addOutdatedShares,
  figureRow,
  listKeptLags,
  SWEEP_MODEL,
  keyOf,
  type Place,
  type SweepPoint,
  type SweepRow,
} from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import type { PointVerdict } from '../runners/judge-point.ts'

/** One mitigation, at fixed values of all axes but one. */
export interface Curve {
  readonly mitigation: Mitigation
  readonly at: Coordinates
}

export interface SweepOptions {
  readonly curves: readonly Curve[]
  readonly axis: Axis
  readonly over: readonly Axis[]
  readonly scenarioAt: (at: Coordinates) => Scenario
  /** `first` is the workload at the first value of each axis. It shows whether jobs fail even without lag. */
  readonly first: Scenario
  readonly replacesLinks: boolean
  readonly run: (scenario: Scenario) => Promise<JobTotals>
  /**
   * Judges a point as `run` does. Unless `judge` is null, each point has the figures of that one run instead of those
   * of a larger sample.
   */
  readonly judge: ((at: Coordinates, mitigation: Mitigation) => Promise<PointVerdict>) | null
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
  const places: SweepPoint[] = []
  const coordinates = new Map<string, Coordinates>()
  const known = new Map(options.known.flatMap((point) => point.rows.map((row) => [keyOf(point, row.mitigation), row])))
  let points = 0
  let finishedCurves = 0
  let withoutLag: Promise<JobTotals> | undefined

  const explainInvalid = async (totals: JobTotals): Promise<readonly string[]> => {
    if (totals.failed === 0 || totals.unsupported.length > 0) return explainInvalidTotals(totals)
    const ideal = await (withoutLag ??= options.run(removeLag(options.first)))
    return [
      ...explainInvalidTotals(totals),
      ...(ideal.failed === 0 ? [] : [explainFailuresWithoutLag(ideal, options.first)]),
    ]
  }

  const simulateRow = async (mitigation: Mitigation, scenario: Scenario): Promise<SweepRow> => {
    const changed = applyMitigation(mitigation, scenario)
    if (changed === null) throw new Error(`${mitigation.name} does not apply`)
    const totals = await runEnough(changed, options.run)
    const { unmet = [] } = totals
    const reasons = await explainInvalid(totals)
    return {
      ...figureRow({ mitigation, totals }, scenario),
      model: SWEEP_MODEL,
      ...(unmet.length === 0 ? {} : { unmet_conditions: unmet }),
      ...(reasons.length === 0 ? {} : { why_invalid: reasons }),
    }
  }

  const measureRow = async (mitigation: Mitigation, scenario: Scenario, at: Coordinates): Promise<SweepRow> => {
    if (options.judge === null) return simulateRow(mitigation, scenario)
    const { totals, summary, whyInvalid } = await options.judge(at, mitigation)
    return {
      ...figureRow({ mitigation, totals }, scenario),
      model: SWEEP_MODEL,
      ...(whyInvalid.length === 0 ? {} : { why_invalid: whyInvalid }),
      run: summary,
    }
  }

  const measure = async ({ mitigation, at }: Curve, x: number): Promise<MeasuredValue> => {
    const here = { ...at, [options.axis.name]: x }
    const scenario = options.scenarioAt(here)
    const place: Place = {
      ...placeOf(scenario),
      ...(options.replacesLinks && { replaces_links: true }),
      ...(options.judge !== null && { values: listValues(options.over, here) }),
    }
    coordinates.set(keyOf(place), here)
    const earlier = known.get(keyOf(place, mitigation.name))
    const row = earlier ?? (await measureRow(mitigation, scenario, here))
    points += 1
    if (earlier === undefined) options.onPoint({ ...place, rows: [row] }, { points, finishedCurves })
    else places.push({ ...place, rows: [] })
    return { x, row }
  }

  const runCurve = async (curve: Curve): Promise<void> => {
    const measured: MeasuredValue[] = []
    const listNext = (): readonly number[] => listNextValues(options.axis, options.judge !== null, measured)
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

async function runEnough(scenario: Scenario, run: SweepOptions['run']): Promise<JobTotals> {
  let totals = await simulateRun(scenario, 0, run)
  for (let nth = 1; isSampleTooSmall(nth, totals.jobs) || nth % countRunsInRound(scenario) > 0; nth += 1)
    totals = addTotals(totals, await simulateRun(scenario, nth, run))
  return totals
}

interface MeasuredValue {
  readonly x: number
  readonly row: SweepRow
}

/**
 * Returns the values to run next. A range gets more values where its verdict changes, or else where its curve bends.
 */
export function listNextValues(
  { kind, values }: Axis,
  isJudged: boolean,
  measured: readonly MeasuredValue[] = [],
): readonly number[] {
  if (isList(values)) return measured.length === 0 ? values : []
  return isJudged
    ? nextTriedValues(
        values,
        kind === 'integer',
        measured.map(({ x, row }) => ({ x, obstacles: row.run?.obstacles ?? [] })),
      )
    : nextValues(
        values,
        measured.map(({ x, row }) => ({ x, failedShare: row.failed_share, oldValueShare: addOutdatedShares(row) })),
      )
}

const listValues = (over: readonly Axis[], at: Coordinates): NonNullable<Place['values']> =>
  Object.fromEntries(
    over.map((axis) => {
      const value = at[axis.name] ?? 0
      return [axis.name, axis.kind === 'text' ? formatValue(axis, value) : value]
    }),
  )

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
