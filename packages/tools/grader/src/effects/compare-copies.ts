/** Checks that the copies of one generated secret, which are equal in each baseline, are also equal in a trial. */

import { groupBy, showName, writeIgnoreFlag, type Comparison, type Difference } from './difference.ts'
import { listLeaves, type Recording } from './recording.ts'
import { listWritten } from './written-data.ts'

interface StoredText {
  readonly path: string
  readonly field: string
  readonly value: string
}

/** Shorter values can be equal by chance. */
const RANDOM_LENGTH_MIN = 8

export function compareCopies(comparison: Comparison): readonly Difference[] {
  // A daemon may be ended between the writes of two copies.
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

/** Finds the fields in which a run has left exactly one text, by their path and name. */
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
 * Random values of two runs differ in most characters. Timestamps do not, and they are left out, because two of them
 * can be equal without faults and differ after a retry.
 */
function looksRandom([first = '', ...others]: readonly string[]): boolean {
  const countEqual = (other: string): number => first.split('').filter((letter, at) => letter === other[at]).length
  return (
    first.length >= RANDOM_LENGTH_MIN && others.every((other) => other !== '' && countEqual(other) < first.length / 3)
  )
}
