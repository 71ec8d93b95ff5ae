/** Turns the `--over` of `bench` into the settings of its rows. */

import { combinations, formatValue, isFlagName, isList, type Axis } from '@fourtwelve/comparison'
import { convertFlag, type Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { applyCoordinates } from '../../inputs/over-option.ts'
import type { BenchFlags } from './outcome.ts'

/** `--over` may give at most this many combinations of values, because each takes seconds for every mitigation. */
const POINTS_MAX = 100

/** Maps the paths that a flag of `bench` replaces to that flag. */
const FLAGS: ReadonlyMap<string, 'lags' | 'standbys' | 'rate'> = new Map([
  ['lag', 'lags'],
  ['lag.default', 'lags'],
  ['standbys', 'standbys'],
  ['topology.standbys', 'standbys'],
  ['rate', 'rate'],
])

export interface Point {
  /** Maps each path of `--over` to its value. Without that flag, `over` is undefined. */
  readonly over: Readonly<Record<string, string>> | undefined
  readonly set: readonly Setting[]
}

function requireList(axis: Axis, flags: BenchFlags): Axis & { readonly values: readonly number[] } {
  const { name, values } = axis
  const flag = FLAGS.get(name)
  if (flag !== undefined && flags[flag] !== undefined)
    throw new UserError(`--over ${name} and --${flag} change the same value: remove one of them`)
  if (isList(values)) return { ...axis, values }
  const ends = [values.from, values.to].map((end) => formatValue(axis, end)).join(',')
  throw new UserError(`--over ${name} is a range, which only sweep searches: list its values, as in ${name}=${ends}`)
}

/** Returns each combination of the values, or one point without settings. Throws UserError for a bad `--over`. */
export function listPoints(flags: BenchFlags): readonly Point[] {
  const axes = (flags.over ?? []).map((axis) => requireList(axis, flags))
  const count = axes.reduce((product, { values }) => product * values.length, 1)
  if (count > POINTS_MAX)
    throw new UserError(`--over has ${count} combinations of values, but the limit is ${POINTS_MAX}: list fewer`)
  return combinations(axes).map((at) => {
    const values = axes.map((axis): Setting => [axis.name, formatValue(axis, at[axis.name] ?? 0)])
    const named = values.flatMap(([path, value]) =>
      isFlagName(path) ? convertFlag(path, value, `--over ${path}`) : [],
    )
    const { set } = applyCoordinates({ set: named }, axes, at)
    return { over: axes.length === 0 ? undefined : Object.fromEntries(values), set }
  })
}
