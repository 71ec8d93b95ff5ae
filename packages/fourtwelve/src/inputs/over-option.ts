/** Reads `--over PATH=VALUES`, and turns a point on its axes into flags and settings. */

import { formatValue, isFlagName, isList, parseAxis, type Axis, type Coordinates } from '@fourtwelve/comparison'
import { convertFlag, type Setting } from '@fourtwelve/scenario'
import { InvalidArgumentError } from 'commander'

/** Parses one `--over`, and appends its axis to the earlier ones. */
export function readAxis(text: string, before: readonly Axis[] = []): readonly Axis[] {
  const axis = parseAxis(text)
  if ('error' in axis) throw new InvalidArgumentError(axis.error)
  if (before.some(({ name }) => name === axis.name)) throw new InvalidArgumentError(`${axis.name} is given twice.`)
  if (!isList(axis.values) && before.some(({ values }) => !isList(values))) {
    const ends = [axis.values.from, axis.values.to].map((end) => formatValue(axis, end))
    throw new InvalidArgumentError(
      `Only one range is possible: list the values of ${axis.name}, as in ${axis.name}=${ends.join(',')}.`,
    )
  }
  return [...before, axis]
}

/**
 * Returns the options of one point. The axes `lag`, `standbys` and `rate` act as the flags with their names, and every
 * other path as a last `--set`. An axis that `at` lacks keeps the value of the file.
 */
export function applyCoordinates<Options extends { readonly set?: readonly Setting[] }>(
  options: Options,
  over: readonly Axis[],
  at: Coordinates,
): Options {
  const values = over.flatMap((axis): readonly Setting[] => {
    const value = Object.hasOwn(at, axis.name) ? at[axis.name] : undefined
    return value === undefined ? [] : [[axis.name, formatValue(axis, value)]]
  })
  const paths = values.flatMap(([path, value]) => (isFlagName(path) ? [] : convertFlag(path, value, `--over ${path}`)))
  const flags = Object.fromEntries(values.filter(([path]) => isFlagName(path)))
  return { ...options, ...flags, set: [...(options.set ?? []), ...paths] }
}
