/** Writes the last section that `explain` prints: a summary, hints on what to do next, and whether lag is the cause. */

import {
  countOutOf,
  formatLabeled,
  textWidth,
  truncate,
  type Screen,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import type { Explanation } from '../explain.ts'
import type { LagRole } from '../catalog/known-error.ts'
import { formatTimes } from './paragraph.ts'

/** The maximum number of messages in the summary, so that it fits on one screen with the hints and the verdict. */
const LISTED_MAX = 10
const LABELS: Readonly<Record<LagRole, string>> = { yes: 'lag', possibly: 'maybe lag', no: 'not lag' }
/**
 * The number of columns that each line of the summary reserves for its indentation and its label, such as `maybe lag`.
 */
const LABEL_WIDTH = 13

/**
 * Returns a summary with one line for each known error that was found, up to `LISTED_MAX`, with errors caused by lag
 * first. It is shown for two or more errors, because their full explanations may have scrolled off the screen.
 */
export function listMessages({ errors }: Explanation, style: TextStyle): Section {
  if (errors.length < 2) return []
  const rows = (['yes', 'possibly', 'no'] as const).flatMap((role) =>
    errors
      .filter(({ lag }) => lag === role)
      .map(({ quotes: [quote], status, status_only, count }) => {
        const times = formatTimes(count)
        const name = status_only || quote === undefined ? `status ${status}` : quote
        return [LABELS[role], truncate(name, textWidth(style, LABEL_WIDTH + times.length)) + times] as const
      }),
  )
  const more = rows.length - LISTED_MAX
  return [
    style.bold('Summary'),
    ...formatLabeled(rows.slice(0, LISTED_MAX), style),
    ...(more > 0 ? [`  and ${more} more above`] : []),
  ]
}

export const conclude = (explanation: Explanation): Pick<Screen, 'hints' | 'verdict'> => ({
  hints: listHints(explanation),
  verdict: judgeLag(explanation),
})

function listHints({ distances, errors, nodes, tokens, indexes, has_foreign_index }: Explanation): readonly string[] {
  const hasIndex =
    !has_foreign_index && [...tokens, ...indexes].some((found) => !('error' in found) && Number(found.local_index) > 0)
  const hasLagError = errors.some(({ lag, retry }) => lag === 'yes' && retry !== 'none')
  const isAboutLag = hasLagError || nodes.some(({ role }) => role === 'performance-standby')
  return [
    ...(hasIndex && distances.length === 0
      ? ['to see how far a standby is behind, add: curl -s "$STANDBY/v1/sys/leader"']
      : []),
    ...(isAboutLag ? ['measure your lag: npx fourtwelve probe "$NODE1" "$NODE2" "$NODE3"'] : []),
    ...(hasLagError ? ['choose a fix for that lag: npx fourtwelve compare --lag 1s'] : []),
  ]
}

/**
 * Returns the verdict on whether lag caused the errors. There is no verdict if the text has no known error, for example
 * if it is only a token or the status of a node.
 */
function judgeLag({ errors, unrecognized }: Explanation): readonly string[] {
  if (errors.length === 0) return []
  const total = errors.length + unrecognized.length
  for (const [role, words] of [
    ['yes', 'is the usual cause of'],
    ['possibly', 'can be the cause of'],
  ] as const) {
    const found = errors.filter(({ lag }) => lag === role).length
    if (found > 0) return [`Lag ${words} ${total === 1 ? 'this message' : countOutOf(found, total, 'message')}.`]
  }
  const isCertain =
    unrecognized.length === 0 && errors.every(({ from_vault, status_only }) => from_vault && !status_only)
  return [isCertain ? 'Lag is not the cause.' : 'Nothing that explain knows in this text points to lag.']
}
