/** A way in which the effects of a run differ from those of the baselines, and what all comparisons share. */

import type { GradedDifference } from '@fourtwelve/report'
import { shellQuote, showControlCharacters, truncate } from '@fourtwelve/text'
import type { Exchange } from '../gateway/exchanges.ts'
import type { Recording, Scalar } from './recording.ts'

export interface Difference extends GradedDifference {
  readonly kind: 'data' | 'answer' | 'output'
  /** Names the place of the difference. It is the same in every run that differs there. */
  readonly place: string
  /** The failed requests that the program has not made up for. */
  readonly unanswered?: readonly Exchange[]
}

export interface Comparison {
  readonly baselines: readonly Recording[]
  readonly trial: Recording
  /** A daemon is ended at some point of its work, so it may have done more or less than in the baselines. */
  readonly isDaemon: boolean
  /** Replaces the generated segments of a path with `*`. */
  readonly generalize: (path: string) => string
  /** Whether `--ignore-field` names this field or this path. */
  readonly isIgnored: (name: string) => boolean
}

const NAME_LENGTH_MAX = 80
const VALUE_LENGTH_MAX = 40

/** Only values stand in double quotes, because reports find the secrets of a difference by them. */
export const showName = (name: string): string =>
  truncate(showControlCharacters(name), NAME_LENGTH_MAX).replaceAll('"', "'")

export const showValue = (value: Scalar): string =>
  JSON.stringify(typeof value === 'string' ? truncate(value, VALUE_LENGTH_MAX) : value)

export const writeIgnoreFlag = (name: string): string => `--ignore-field ${shellQuote(name)}`

/** Returns a function that replaces each word with `*` that is missing from one of the baselines. */
export function createGeneralizer(baselines: readonly (readonly string[])[]): (word: string) => string {
  const vocabularies = baselines.map((words) => new Set(words))
  return (word) => (vocabularies.every((vocabulary) => vocabulary.has(word)) ? word : '*')
}

export function groupBy<Item>(items: Iterable<Item>, name: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>()
  for (const item of items) {
    const key = name(item)
    const group = groups.get(key) ?? []
    groups.set(key, group)
    group.push(item)
  }
  return groups
}
