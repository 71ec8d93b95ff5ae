/**
 * Defines a difference between the effects of a run with faults and of the runs without faults, and the helpers that
 * all comparisons share.
 */

import type { GradedDifference } from '@fourtwelve/report'
import { shellQuote, showControlCharacters, truncate } from '@fourtwelve/text'
import type { Exchange } from '../gateway/exchanges.ts'
import type { Recording, Scalar } from './recording.ts'

export interface Difference extends GradedDifference {
  /** What differs. `unknown` stands for data that the run has changed, but that could not be compared. */
  readonly kind: 'data' | 'answer' | 'output' | 'unknown'
  /** A key for where the difference is, such as a path and a field. Every run that differs there has the same key. */
  readonly place: string
  /** The failed requests that the program never repeated successfully. */
  readonly unanswered?: readonly Exchange[]
}

export interface Comparison {
  readonly baselines: readonly Recording[]
  readonly trial: Recording
  /**
   * Whether the program is a daemon. The grader stops a daemon in the middle of its work, so it may have done more or
   * less than in the runs without faults.
   */
  readonly isDaemon: boolean
  /** Replaces each segment of a path that varies between the runs without faults, such as a random ID, with `*`. */
  readonly generalize: (path: string) => string
  /** Returns whether `--ignore-field` excludes this field name or path from the comparison. */
  readonly isIgnored: (name: string) => boolean
}

/** The maximum number of differences that a report shows for one run. */
export const DIFFERENCES_MAX = 10
const NAME_LENGTH_MAX = 80
const VALUE_LENGTH_MAX = 40

/**
 * Formats a path or a field name for the text of a difference. Double quotes become single quotes, because reports
 * treat text in double quotes as a value that may have to be redacted.
 */
export const showName = (name: string): string =>
  truncate(showControlCharacters(name), NAME_LENGTH_MAX).replaceAll('"', "'")

export const showValue = (value: Scalar): string =>
  JSON.stringify(typeof value === 'string' ? truncate(value, VALUE_LENGTH_MAX) : value)

export const writeIgnoreFlag = (name: string): string => `--ignore-field ${shellQuote(name)}`

/**
 * Takes the words (path segments or keys) of each run without faults, and returns a function that masks generated
 * words. That function keeps a word that occurs in every run, and returns `*` for any other.
 */
export function createGeneralizer(baselines: readonly (readonly string[])[]): (word: string) => string {
  const vocabularies = baselines.map((words) => new Set(words))
  return (word) => (vocabularies.every((vocabulary) => vocabulary.has(word)) ? word : '*')
}
