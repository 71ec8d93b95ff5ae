/** Formats the part of the output of `fourtwelve import` that reports the errors that lag has caused. */

import { describeShare } from '@fourtwelve/explain'
import { DIALECTS, sumBy } from '@fourtwelve/protocol'
import { count, countOutOf, textWidth, wrapText, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import type { Imported } from '../import-files.ts'
import type { LagCount } from '../lag/lag-count.ts'
import { describeHarmless, describeRequest } from '../lag/lag-errors.ts'
import { NOT_IN_LOG } from '../scenario/write-scenario.ts'

const KINDS_SHOWN_MAX = 10

const COLUMNS: readonly Column[] = [
  { title: 'client', align: 'left' },
  { title: 'request', align: 'left' },
  { title: 'lag errors', align: 'right' },
  { title: 'retried', align: 'right' },
]

const SILENT_COLUMNS: readonly Column[] = [
  { title: 'client', align: 'left' },
  { title: 'request', align: 'left' },
  { title: 'at risk', align: 'right' },
  { title: 'simulated', align: 'right' },
]

export const SILENT_HARM =
  'If a standby lacks that write, a deletion or a revocation is silently lost, and a read returns stale data.'

export const HOW_TO_TELL =
  "To get a count, pass each node's log as a file of its own, or export its requests and responses with their host or pod."

/**
 * Returns the paragraphs that describe the errors caused by lag. The 412s from a load balancer's access log get a
 * separate last paragraph, because audit logs never contain 412s.
 */
export function describeLagErrors(imported: Imported, style: TextStyle): readonly (readonly string[])[] {
  const { lagCount, accessLog, dialect } = imported
  const wrap = (text: string): readonly string[] => wrapText(text, textWidth(style))
  const { status } = DIALECTS[dialect].behind
  const ofAccessLog =
    accessLog === null
      ? []
      : wrap(`${describeShare(accessLog, status)} in the access log. \`fourtwelve explain\` shows where and when.`)
  if (lagCount === null) return [ofAccessLog.map(style.bold)]
  const [headline, ...details] = describeCount(lagCount)
  const harmless = describeHarmless(lagCount.kinds)
  const unseen = `This says nothing about ${status}s. ${accessLog === null ? NOT_IN_LOG[dialect] : 'Only the access log has those.'}`
  return [
    [...wrap(headline).map(style.bold), ...wrap([...details, unseen].join(' '))],
    listKinds(lagCount, KINDS_SHOWN_MAX, style),
    harmless === null ? [] : wrap(harmless),
    ...describeSilent(imported, style),
    ofAccessLog.map(style.bold),
  ]
}

export const countSilent = (imported: Imported): number => sumBy(imported.silent, ({ silent }) => silent)

export function describeSilentRequests(imported: Imported): string {
  const { log, silent } = imported
  const accepted = silent.every(({ isCertain }) => isCertain) ? 'accepted' : 'may have accepted'
  const requests = countOutOf(countSilent(imported), log?.requests ?? 0, 'request')
  return `Standbys ${accepted} ${requests} right after a related write.`
}

function describeSilent(imported: Imported, style: TextStyle): readonly (readonly string[])[] {
  const kinds = imported.silent
  if (kinds.length === 0) return []
  const wrap = (text: string): readonly string[] => wrapText(text, textWidth(style))
  const rows = kinds.slice(0, KINDS_SHOWN_MAX).map((kind) => ({
    cells: [
      kind.role,
      describeRequest(kind),
      `${kind.silent} of ${kind.requests}`,
      kind.isSimulated ? 'yes' : 'no',
    ].map((text) => ({ text })),
  }))
  const more = kinds.length - rows.length
  return [
    [...wrap(describeSilentRequests(imported)).map(style.bold), ...wrap(SILENT_HARM)],
    [...textTable(SILENT_COLUMNS, rows, { style }), ...(more > 0 ? [`--json has ${more} more.`] : [])],
  ]
}

/**
 * Returns the JSON field `log.silent_request_kinds`. It lists the kinds of requests that a standby accepted, or may
 * have accepted, right after a related write. Such a request may have had no effect or returned stale data, without any
 * error.
 */
export const toSilentJson = ({ silent }: Imported): readonly object[] =>
  silent.map((kind) => ({
    client: kind.role,
    request: describeRequest(kind),
    silent: kind.silent,
    requests: kind.requests,
    certain: kind.isCertain,
    simulated: kind.isSimulated,
  }))

function describeCount({ certain, likely, kinds }: LagCount): readonly [string, ...string[]] {
  const countRetried = (isCertain: boolean): string => {
    const retried = sumBy(kinds, (kind) => (kind.isCertain === isCertain ? kind.retried : 0))
    return `${retried === 0 ? 'none' : retried} of them ${retried > 1 ? 'were' : 'was'} retried with success`
  }
  if (certain === null)
    return [
      likely === 0
        ? 'The log cannot tell whether lag has caused errors.'
        : `Lag has likely caused ${count(likely, 'error')}, and ${countRetried(false)}.`,
      'The files do not show which requests a standby has answered.',
      ...(likely === 0 ? [] : ['Each of these errors came right after a related write, which may be a coincidence.']),
      HOW_TO_TELL,
    ]
  const unsure =
    likely === 0
      ? []
      : [
          `Lag has likely caused ${certain === 0 ? count(likely, 'error') : `${likely} more`}, but the log does not rule out other causes. A longer log may tell.`,
        ]
  if (certain === 0) return [`The log ${likely === 0 ? 'shows' : 'proves'} no error that lag has caused.`, ...unsure]
  return [
    `Lag has caused ${count(certain, 'error')}, and ${countRetried(true)}.`,
    'Standbys refused requests that the active node accepts.',
    ...unsure,
  ]
}

export function listKinds({ kinds }: LagCount, shownMax: number, style: TextStyle): readonly string[] {
  if (kinds.length === 0) return []
  const rows = kinds.slice(0, shownMax).map((kind) => ({
    cells: [
      kind.role,
      describeRequest(kind),
      `${kind.isCertain ? '' : 'likely '}${kind.errors} of ${kind.requests}`,
      String(kind.retried),
    ].map((text) => ({ text })),
  }))
  const more = kinds.length - rows.length
  const flag = kinds.length > KINDS_SHOWN_MAX ? '--json' : '--verbose'
  return [...textTable(COLUMNS, rows, { style }), ...(more > 0 ? [`${flag} has ${more} more.`] : [])]
}

export const toLagErrorsJson = ({ certain, likely, kinds }: LagCount): object => ({
  lag_errors: certain,
  likely_lag_errors: likely,
  lag_error_kinds: kinds.map((kind) => ({
    client: kind.role,
    request: describeRequest(kind),
    error: kind.refusal,
    errors: kind.errors,
    requests: kind.requests,
    retried: kind.retried,
    certain: kind.isCertain,
    harmless: kind.isHarmless,
  })),
})
