/**
 * Compares the fields that a run with faults has written at one path with those of the baselines (the runs without
 * faults).
 * A value that is equal in all baselines is a constant, unless it may be a counter, and the run must write the same
 * value. Any other value is considered generated: it must keep its type, must not become empty, and must come from a
 * Vault response if it did in the baselines.
 */

import { groupBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import {
  createGeneralizer,
  showName,
  showValue,
  writeIgnoreFlag,
  type Comparison,
  type Difference,
} from './difference.ts'
import { findOrigins, isVaultsCounter } from './origins.ts'
import { listLeaves, type Leaf, type Recording, type Scalar } from './recording.ts'
import type { Written } from './written-data.ts'

/** One side of a comparison: a run, and the data that it has left at one group of similar paths. */
export interface Side {
  readonly run: Recording
  readonly written: readonly Written[]
}

/**
 * The values that one run has written to one field. There are several if the field is a list, or if it occurs under
 * several generated keys or paths.
 */
interface Values {
  readonly run: Recording
  readonly values: readonly Scalar[]
}

interface Tolerance {
  readonly allowsMore: boolean
  readonly allowsFewer: boolean
  /**
   * Whether the field may be a counter, such as a version, so that a trial may store another number than the baselines.
   */
  readonly isCounting: boolean
}

/** Matches a blank string, and the words that programs print for a missing value, such as `null` or `<nil>`. */
const EMPTY = /^\s*(?:null|nil|<nil>|none|undefined|NaN|<no value>)?\s*$/i

export function compareFields(
  pattern: string,
  usual: readonly Side[],
  found: Side,
  { isDaemon, isIgnored }: Comparison,
): readonly Difference[] {
  const listAll = ({ written }: Side): readonly Leaf[] =>
    written
      .flatMap(({ bodies }) => bodies.flatMap((body) => listLeaves(body)))
      .filter(({ keys }) => !keys.some(isIgnored) && !isIgnored(keys.join('.')))
  const generalize = createGeneralizer(usual.map((side) => listAll(side).flatMap(({ keys }) => keys)))
  const group = (side: Side): Map<string, Leaf[]> =>
    groupBy(listAll(side), ({ keys }) => keys.map(generalize).join('.'))
  const usualGroups = usual.map((side) => ({ run: side.run, groups: group(side) }))
  const groups = group(found)
  const isCalled = [...usual, found].some(({ written }) => written.some(({ kind }) => kind === 'called'))
  const isVarying = usual.some(({ written }) => written.length !== found.written.length)
  const names = new Set([...usualGroups.flatMap((each) => [...each.groups.keys()]), ...groups.keys()])
  return [...names].flatMap((name): Difference[] => {
    const read = (run: Recording, leaves: readonly Leaf[] = []): Values => {
      const values = leaves.map(({ value }) => value)
      return { run, values: isCalled || isDaemon || isVarying ? [...new Set(values)] : values }
    }
    const expected = usualGroups.map((each) => read(each.run, each.groups.get(name)))
    const actual = read(found.run, groups.get(name))
    const isNew = expected.every(({ values }) => values.length === 0)
    const field = isNew ? (groups.get(name)?.[0]?.keys.join('.') ?? name) : name
    const problem = findProblem(expected, actual, {
      allowsMore: isCalled || (!isNew && (isDaemon || isVarying)),
      allowsFewer: isDaemon || isVarying,
      isCounting: isDaemon || [...expected, actual].every(({ run, values }) => isVaultsCounter(name, values, run)),
    })
    if (problem === null) return []
    const text = `In ${showName(pattern)}, ${showName(field)} ${problem}.`
    return [{ kind: 'data', place: `${pattern} ${name}`, text, ignore: writeIgnoreFlag(field) }]
  })
}

/**
 * Describes how a field's values differ from those of the baselines, as the end of a sentence such as `is missing`.
 * Returns null if the values are as expected.
 */
function findProblem(expected: readonly Values[], actual: Values, tolerance: Tolerance): string | null {
  const lengths = expected.map(({ values }) => values.length)
  const [least, most] = [Math.min(...lengths), Math.max(...lengths)]
  const [first] = actual.values
  if (first === undefined) return least > 0 ? 'is missing' : null
  if (most === 0) return tolerance.allowsMore ? null : `is ${showValue(first)}, but is not written without faults`
  const constants = expected
    .map(({ values }) => values.filter((value) => !(tolerance.isCounting && isNumeric(value))))
    .reduce((common, values) => subtract(common, subtract(common, values)))
  const [missing] = subtract(constants, actual.values)
  const others = subtract(actual.values, constants)
  const [other] = others
  if (missing !== undefined && other !== undefined) return `is ${showValue(other)} instead of ${showValue(missing)}`
  const { length } = actual.values
  const isTooFew = length < least && !tolerance.allowsFewer
  if (isTooFew || (length > most && least === most && !tolerance.allowsMore))
    return `has ${count(length, 'value')}, but ${isTooFew ? least : most} without faults`
  const generated = expected.map(({ run, values }) => ({ run, values: subtract(values, constants) }))
  if (generated.some(({ values }) => values.length === 0)) return null
  return findBadGenerated(generated, { run: actual.run, values: others })
}

function findBadGenerated(expected: readonly Values[], actual: Values): string | null {
  const samples = expected.flatMap(({ values }) => values)
  const types = new Set(samples.map(nameType))
  const mayBeEmpty = samples.some(isEmpty)
  const origins = expected
    .flatMap(({ run, values }) => values.slice(0, TRACED_VALUES_MAX).map((value) => findOrigins(value, run)))
    .reduce((common, names) => common.filter((name) => names.includes(name)))
  for (const [at, value] of actual.values.entries()) {
    if (isEmpty(value) && !mayBeEmpty) return `is ${showValue(value)}, but is never empty without faults`
    if (!types.has(nameType(value))) return `is ${showValue(value)}, but is a ${[...types].join(' or ')} without faults`
    if (origins.length === 0 || at >= TRACED_VALUES_MAX) continue
    const names = findOrigins(value, actual.run)
    const lacking = origins.find((name) => !names.includes(name))
    if (lacking !== undefined) return `is ${showValue(value)}, which lacks the ${showName(lacking)} that Vault returns`
  }
  return null
}

/**
 * The maximum number of values of one field that are traced back to a Vault response. There is a limit because each
 * trace searches all responses.
 */
const TRACED_VALUES_MAX = 100

const nameType = (value: Scalar): string => (value === null ? 'null' : typeof value)
export const isEmpty = (value: Scalar): boolean => value === null || (typeof value === 'string' && EMPTY.test(value))
const isNumeric = (value: Scalar): boolean => /^\d+(?:\.\d+)?$/.test(String(value))

/** Returns `values` without the items of `removed`, counting duplicates: [1, 1, 2] minus [1] is [1, 2]. */
function subtract(values: readonly Scalar[], removed: readonly Scalar[]): Scalar[] {
  const counts = new Map<Scalar, number>()
  for (const value of removed) counts.set(value, (counts.get(value) ?? 0) + 1)
  return values.filter((value) => {
    const left = counts.get(value) ?? 0
    counts.set(value, left - 1)
    return left <= 0
  })
}
