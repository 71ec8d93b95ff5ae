/** Explains mistakes in a range of lags, such as `300ms..3s`, in the words that the user typed. */

import { parseTypedDuration } from '@fourtwelve/protocol'
import { explainDuration, LIST_COMMA } from './durations.ts'

export const RANGE = '..'
const TYPED_SEPARATOR = /\.{2,}|(?<=[\w\s])(?:[-–—~…]|to\b)/
const NUMBER = /^\d+(?:\.\d+)?$/

/** Returns null if the text is a valid range, or was not meant as one. */
export function explainRange(text: string): string | null {
  const isWritten = text.includes(RANGE)
  if (!isWritten && LIST_COMMA.test(text)) return explainList(text)
  const ends = text.split(TYPED_SEPARATOR).map((end) => end.trim())
  const [min = '', max = ''] = ends
  if (ends.length !== 2 || min === '' || max === '') return isWritten ? 'a range has two ends, as in 300ms..3s' : null
  // In `0s...5s`, the third dot belongs to the second end.
  if (isWritten && isAscending(text.split(RANGE))) return null
  const unit = /\p{L}+/u.exec(max + ' ' + min)?.[0] ?? 's'
  const corrected = ends.map((end) => (NUMBER.test(end) ? end + unit : end))
  const invalid = corrected.find((end) => (parseTypedDuration(end) ?? -1) < 0)
  if (invalid !== undefined) return isWritten ? explainDuration(invalid) : null
  const lacksUnit = ends.some((end) => parseTypedDuration(end) === null)
  if (isAscending(corrected))
    return `${lacksUnit ? 'missing unit' : 'a range has two dots'}: write ${corrected.join(RANGE)}`
  return lacksUnit
    ? 'missing unit: give each end one, as in 300ms..3s'
    : `the shorter time comes first: write ${corrected.toReversed().join(RANGE)}`
}

function explainList(text: string): string {
  const items = text.split(',').map((item) => item.trim())
  const toMicros = (item: string): number => parseTypedDuration(item) ?? -1
  const sorted = items.toSorted((a, b) => toMicros(a) - toMicros(b))
  const range = items.every((item) => toMicros(item) >= 0)
    ? `${sorted[0]}${RANGE}${sorted.at(-1)}`
    : 'two dots, as in 300ms..3s'
  return `must not be a list: for a range, write ${range}`
}

function isAscending(ends: readonly string[]): boolean {
  const [min = null, max = null] = ends.map(parseTypedDuration)
  return min !== null && max !== null && min >= 0 && min <= max
}
