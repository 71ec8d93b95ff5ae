/** Parses the values of the benchmarks' flags. */

import { MICROS_PER_MS, parseDuration } from '@fourtwelve/protocol'
import { InvalidArgumentError } from 'commander'

export function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Give a whole number above 0.')
  return Number(text)
}

type Parse = (text: string) => number

export const between =
  (least: number, most: number): Parse =>
  (text) => {
    if (!/^\d+$/.test(text) || Number(text) < least || Number(text) > most)
      throw new InvalidArgumentError(`Give a whole number from ${least} to ${most}.`)
    return Number(text)
  }

/** Returns a parser that converts a duration such as `10ms` or `1s` to milliseconds, and rejects any above `mostMs`. */
export const duration =
  (mostMs: number): Parse =>
  (text) => {
    const ms = (parseDuration(text) ?? -1) / MICROS_PER_MS
    if (ms < 0 || ms > mostMs)
      throw new InvalidArgumentError(`"${text}" is not a time from 0 to ${mostMs / 1000}s: write it as in 10ms.`)
    return ms
  }

/** Splits the list of `--only` into lowercase items. A list without items stays whole, so '' matches every name. */
export function splitOnly(list: string): readonly string[] {
  const items = list
    .split(',')
    .map((item) => item.trim().toLowerCase())
    .filter((item) => item !== '')
  return items.length === 0 ? [list] : items
}

const LIST_LENGTH_MAX = 8

/**
 * Returns a parser for a comma-separated list. The parser sorts the values in increasing order, removes duplicates, and
 * rejects a list with more than LIST_LENGTH_MAX different values.
 */
export const listOf =
  (parse: Parse): ((text: string) => readonly number[]) =>
  (text) => {
    const values = new Set(text.split(',').map((word) => parse(word.trim())))
    if (values.size > LIST_LENGTH_MAX) throw new InvalidArgumentError(`Give at most ${LIST_LENGTH_MAX} values.`)
    return [...values].toSorted((a, b) => a - b)
  }
