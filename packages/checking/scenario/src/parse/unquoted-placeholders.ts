/**
 * Finds values such as `secret/${session}` that lack their quotes. Inside { } or [ ], YAML reads the brace of a
 * placeholder as the start of a mapping, and then also reports errors in the correct lines that follow.
 */

import { isCollection, visit, type Document } from 'yaml'

/** Replaces the braces of all placeholders with ordinary characters. Everything else keeps its offset. */
export const maskPlaceholders = (text: string): string => text.replaceAll(/\$\{([\w.-]*)\}/g, '$$_$1_')

/** Returns the offset of each value that needs quotes. `masked` is the parsed result of `maskPlaceholders(text)`. */
export function findUnquotedPlaceholders(text: string, masked: Document): readonly number[] {
  const offsets: number[] = []
  visit(masked, {
    Scalar(_, { type, range }, parents) {
      const [start = 0, end = 0] = range ?? []
      if (type !== 'PLAIN' || !text.slice(start, end).includes('${')) return
      if (parents.some((parent) => isCollection(parent) && parent.flow === true)) offsets.push(start)
    },
  })
  return offsets
}

export const UNQUOTED_PLACEHOLDER =
  "inside { } or [ ], a value with ${...} needs quotes, as in 'secret/data/${session}'"
