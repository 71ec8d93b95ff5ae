/** Why requests of clients under load were rejected, as text. Steps have the reason in their row. */

import type { Rejection } from '@fourtwelve/scenario'
import { count, oneLine, textWidth, truncate, wrapText, type TextStyle } from '@fourtwelve/text'
import type { RunReport } from '@fourtwelve/verdict'
import { LABEL_WIDTH, labelled } from './verdict-text.ts'

/** At most this many reasons are printed for each client. */
const REASONS_SHOWN = 3
/** A reason is cut to this many characters. */
const REASON_MAX = 120

/** What to change in the scenario, by the start of the reason. */
const HINTS: readonly (readonly [reason: string, hint: string])[] = [
  ['forwarding via header', 'to allow it: server.replication.allow_forwarding_via_header: true'],
]

export function rejectionLines({ scenario, run }: RunReport, style: TextStyle): string[] {
  const texts = scenario.clients.flatMap(({ name }) =>
    run.measurements
      .rejections(name)
      .slice(0, REASONS_SHOWN)
      .flatMap((rejection) => [`${name}: ${describe(rejection)}`, ...hintsFor(rejection)]),
  )
  return texts
    .flatMap((text) => wrapText(text, textWidth(style, LABEL_WIDTH)))
    .map((line, at) => labelled(at === 0 ? 'rejected' : '', line, style))
}

/** Returns what to change in the scenario so that its requests are no longer rejected. */
export const listRejectionHints = ({ scenario, run }: RunReport): readonly string[] => [
  ...new Set(scenario.clients.flatMap(({ name }) => run.measurements.rejections(name).flatMap(hintsFor))),
]

const describe = ({ status, reason, count: times }: Rejection): string =>
  `${`${status} ${truncate(oneLine(reason), REASON_MAX)}`.trim()} (${count(times, 'request')})`

const hintsFor = ({ reason }: Rejection): readonly string[] =>
  HINTS.filter(([start]) => reason.startsWith(start)).map(([, hint]) => hint)
