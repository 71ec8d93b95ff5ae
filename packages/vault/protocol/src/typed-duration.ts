/** Reads durations as people type them in flags and files. Vault's API does not accept these spellings. */

import { parseDuration, type Micros } from './micros.ts'

const UNIT_WORDS: readonly (readonly [RegExp, string])[] = [
  [/^(?:μs|usecs?|microseconds?)$/, 'us'],
  [/^(?:msecs?|millis|milliseconds?)$/, 'ms'],
  [/^(?:secs?|seconds?)$/, 's'],
  [/^(?:mins?|minutes?)$/, 'm'],
  [/^(?:hrs?|hours?)$/, 'h'],
  [/^days?$/, 'd'],
]

const shortenUnit = (word: string): string => UNIT_WORDS.find(([words]) => words.test(word))?.[1] ?? word

/** Parses what `parseDuration` does, and also spellings such as `300MS`, `300 ms`, `2sec` and `1 min 30 s`. */
export const parseTypedDuration = (text: string): Micros | null =>
  parseDuration(
    text
      .trim()
      .toLowerCase()
      .replaceAll(/(?<=[\d.])\s*(\p{L}+)(?:\s+(?=\d))?/gu, (_, word: string) => shortenUnit(word)),
  )

/** If a number in the text has a unit that does not exist, as in `3w`, returns a message that lists the units. */
export function explainUnknownUnit(text: string): string | null {
  const unit = text.match(/(?<=\d ?)\p{L}+/gu)?.find((word) => parseTypedDuration(`1${word}`) === null)
  return unit === undefined ? null : `unknown unit "${unit}": use ns, us, ms, s, m, h or d`
}
