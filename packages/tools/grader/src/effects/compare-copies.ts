/**
 * Checks that a program which stores a generated secret in several places still stores the same value in all of them
 * after a fault. Two fields count as copies if they are equal within every run without faults.
 */

import { groupBy } from '@fourtwelve/protocol'
import { showName, writeIgnoreFlag, type Comparison, type Difference } from './difference.ts'
import { listLeaves, type Recording } from './recording.ts'
import { listWritten } from './written-data.ts'

interface StoredText {
  readonly path: string
  readonly field: string
  readonly value: string
}

/** The minimum length of a value that is treated as a generated secret. Shorter values can be equal by chance. */
const RANDOM_LENGTH_MIN = 8

export function compareCopies(comparison: Comparison): readonly Difference[] {
  // Daemons are not checked, because the grader may stop one after it has written one copy but not the other.
  if (comparison.isDaemon) return []
  const usual = comparison.baselines.map((run) => indexTexts(run, comparison))
  const listUsualValues = (place: string): readonly string[] => usual.map((texts) => texts.get(place)?.value ?? '')
  const random = [...indexTexts(comparison.trial, comparison)].filter(([place]) => looksRandom(listUsualValues(place)))
  const copies = groupBy(random, ([place]) => JSON.stringify(listUsualValues(place)))
  return [...copies.values()].flatMap(([first, ...others]): Difference[] => {
    const differing = others.find(([, { value }]) => value !== first?.[1].value)
    if (first === undefined || differing === undefined) return []
    const [[, original], [place, { path, field }]] = [first, differing]
    const source = `${showName(original.field)} in ${showName(original.path)}`
    const text = `In ${showName(path)}, ${showName(field)} differs from ${source}, but not without faults.`
    return [{ kind: 'data', place: `copy ${place}`, text, ignore: writeIgnoreFlag(field) }]
  })
}

/**
 * Returns the strings that a run has stored in Vault, keyed by path and field name. A field with several strings, such
 * as a list, is left out.
 */
function indexTexts(run: Recording, { generalize, isIgnored }: Comparison): ReadonlyMap<string, StoredText> {
  const texts = listWritten(run)
    .filter(({ kind, path }) => kind === 'stored' && !isIgnored(path))
    .flatMap(({ path, bodies }) =>
      bodies
        .flatMap((body) => listLeaves(body))
        .flatMap(({ keys, value }): StoredText[] => {
          const field = keys.join('.')
          const isCompared = typeof value === 'string' && !keys.some(isIgnored) && !isIgnored(field)
          return isCompared ? [{ path: generalize(path), field, value }] : []
        }),
    )
  const places = [...groupBy(texts, ({ path, field }) => `${path} ${field}`)]
  return new Map(places.flatMap(([place, [only, second]]) => (only && !second ? [[place, only] as const] : [])))
}

/**
 * Returns whether the values of one field, one from each run without faults, look randomly generated: the first has at
 * least RANDOM_LENGTH_MIN characters, and each of the others differs from it in more than two thirds of them.
 * Timestamps do not qualify, on purpose: two timestamps can be equal without faults and differ after a retry, although
 * the program is correct.
 */
function looksRandom([first = '', ...others]: readonly string[]): boolean {
  const countEqual = (other: string): number => first.split('').filter((letter, at) => letter === other[at]).length
  return (
    first.length >= RANDOM_LENGTH_MIN && others.every((other) => other !== '' && countEqual(other) < first.length / 3)
  )
}
