/** A row of a list of differences: one difference in the answers to one shape of request, and why it is there. */

import type { JsonValue } from '@fourtwelve/protocol'
import type { Difference } from '../compare-answers.ts'
import type { Step } from '../sequence.ts'

/** The exact value, or a pattern for its text. Undefined: there is no such key. */
type Expected = JsonValue | RegExp | undefined

export interface ListedDifference {
  readonly name: string
  /** Matches `METHOD path` or `METHOD path {"json":"body"}`, with `${run}` and other names as in the sequence. */
  readonly request: RegExp
  /** As in `Difference`. */
  readonly at: string | RegExp
  readonly real: Expected
  /** A function derives the text from that of the real server. */
  readonly ours: Expected | ((real: string) => string | RegExp)
  readonly reason: string
}

/** Keys that only the answers of the real server have. */
export const added = (request: RegExp, keys: string, reason: string): ListedDifference => ({
  name: `more keys: ${keys.replaceAll('|', ', ')}`,
  request,
  at: new RegExp(`(?:^|\\.)(?:${keys})$`),
  real: /^/,
  ours: undefined,
  reason,
})

/** Returns the name of the row that explains a difference, or null. */
export function findRow(
  rows: readonly ListedDifference[],
  { request }: Step,
  { at, real, ours }: Difference,
): string | null {
  const line = `${request.method} ${request.path}`
  const lines = [line, `${line} ${request.raw ?? JSON.stringify(request.body ?? {})}`]
  const row = rows.find((one) => {
    if (!lines.some((text) => one.request.test(text)) || !matches(one.at, at) || !matches(one.real, real)) return false
    if (typeof one.ours !== 'function') return matches(one.ours, ours)
    return typeof real === 'string' && matches(one.ours(real), ours)
  })
  return row?.name ?? null
}

function matches(expected: Expected, actual: JsonValue | undefined): boolean {
  if (!(expected instanceof RegExp)) return JSON.stringify(expected) === JSON.stringify(actual)
  return actual !== undefined && expected.test(typeof actual === 'string' ? actual : JSON.stringify(actual))
}
