/** Reads and describes the values that a point of a sweep has on the sweep's axes. */

import { FLAG_SCALES, formatValue, isFlagName, type FlagName, type Scale } from '@fourtwelve/comparison'
import { count } from '@fourtwelve/text'
import { formatLagMs } from '../compare/comparison-rows.ts'
import type { SweepHead, SweepPoint } from './sweep-result.ts'

export type Place = Omit<SweepPoint, 'rows'>

export type SweptAxes = Pick<SweepHead, 'axis' | 'axes'>

/** The JSON keys of the three standard axes. Every point has all of them, whichever axes are swept. */
export const AXIS_KEYS: Readonly<Record<FlagName, 'lag_ms' | 'standbys' | 'jobs_per_second'>> = {
  lag: 'lag_ms',
  standbys: 'standbys',
  rate: 'jobs_per_second',
}

/**
 * Lists the name and the kind of each axis of a sweep. If the sweep has no field `axes`, its axes are the number of
 * standbys, the total rate of jobs and the lag.
 */
const listScales = ({ axes }: SweptAxes): readonly Scale[] =>
  axes ?? [FLAG_SCALES.standbys, FLAG_SCALES.rate, FLAG_SCALES.lag]

export const listOtherScales = (sweep: SweptAxes): readonly Scale[] =>
  listScales(sweep).filter(({ name }) => name !== sweep.axis)

/** Returns the name and the kind of the x axis, along which the sweep's curves run. */
export function getScale(sweep: SweptAxes): Scale {
  const scale = listScales(sweep).find(({ name }) => name === sweep.axis)
  if (scale === undefined) throw new Error(`the sweep has no axis ${sweep.axis}`)
  return scale
}

export function readPosition({ name, texts = [] }: Scale, place: Place): number {
  const value = place.values?.[name] ?? (isFlagName(name) ? place[AXIS_KEYS[name]] : null) ?? 0
  return typeof value === 'number' ? value : texts.indexOf(value)
}

export const formatPosition = (scale: Scale, place: Place): string => formatValue(scale, readPosition(scale, place))

/** Compares two points for sorting, axis by axis. If the sweep has the field `axes`, its x axis is compared last. */
export function comparePlaces(sweep: SweptAxes, a: Place, b: Place): number {
  const scales = sweep.axes === undefined ? listScales(sweep) : [...listOtherScales(sweep), getScale(sweep)]
  return scales.map((scale) => readPosition(scale, a) - readPosition(scale, b)).find((order) => order !== 0) ?? 0
}

/** Describes a point's values on all axes except the x axis, as in `2 standbys, 8 jobs a second`. */
export function describeOtherValues(sweep: SweptAxes, place: Place): string {
  const { axis, axes } = sweep
  if (axes !== undefined)
    return listOtherScales(sweep)
      .map((scale) => `${scale.name}=${formatPosition(scale, place)}`)
      .join(', ')
  const { lag_ms: lag, standbys, jobs_per_second: rate } = place
  return [
    ...(lag === null || axis === 'lag' ? [] : [`lag ${formatLagMs(lag)}`]),
    ...(axis === 'standbys' ? [] : [count(standbys, 'standby')]),
    ...(rate === null || axis === 'rate' ? [] : [`${rate} jobs a second`]),
  ].join(', ')
}

/** Returns the key under which a saved part stores a point, or one of its rows. */
export const keyOf = ({ lag_ms, standbys, jobs_per_second, values }: Place, mitigation?: string): string =>
  JSON.stringify([lag_ms, standbys, jobs_per_second, mitigation, ...(values === undefined ? [] : [values])])
