/** Lays out what `fourtwelve import` prints: an overview, the warnings, and last whether lag has done harm. */

import { describeShare } from '@fourtwelve/explain'
import { DIALECTS, sumBy } from '@fourtwelve/protocol'
import {
  count,
  countOutOf,
  formatHint,
  formatLabeled,
  formatWarning,
  joinSections,
  joinWords,
  shellQuote,
  textWidth,
  wrapText,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import type { Imported } from '../import-files.ts'
import { listHandOvers } from '../jobs/hand-overs.ts'
import type { LagCount } from '../lag/lag-count.ts'
import { countStale } from '../reads/observed.ts'
import { countSilent, describeSilentRequests, HOW_TO_TELL, listKinds, SILENT_HARM } from './lag-errors.ts'
import { describeDetails, describeLag, describeSettings } from './report.ts'

export interface ImportView {
  /** The file that the scenario was written to, or null if it was printed to standard output. */
  readonly output: string | null
  readonly isVerbose: boolean
}

type Row = readonly [label: string, text: string]

/** The maximum number of files, hand-overs or kinds of requests that the summary lists by name. */
const ITEMS_SHOWN_MAX = 3

export function describeImport(imported: Imported, { output, isVerbose }: ImportView, style: TextStyle): string {
  const { files, dialect, lagCount, clients, log } = imported
  const names = files.length > ITEMS_SHOWN_MAX ? count(files.length, 'file') : joinWords(files.map(({ name }) => name))
  const subject = `Imported ${names} for ${DIALECTS[dialect].product} (dialect: ${dialect})`
  const hint =
    output === null
      ? 'add --output mine.yaml, and find a fix: npx fourtwelve compare mine.yaml'
      : `find a fix: npx fourtwelve compare ${shellQuote(output)}`
  const jobs = log === null ? 'example jobs' : `${count(clients.length, 'client')} for ${count(log.jobs, 'job')}`
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  return joinSections([
    wrap(subject),
    formatLabeled([...listFindings(imported), ...listContents(imported)], style),
    ...(isVerbose ? describeDetails(imported, style) : [lagCount ? listKinds(lagCount, ITEMS_SHOWN_MAX, style) : []]),
    [
      ...listWarnings(imported, isVerbose).flatMap((warning) => formatWithCommand(warning, style)),
      formatHint(hint, style),
    ],
    [`${output == null ? 'Printed a scenario' : `Wrote ${output}`} with ${jobs}.`, ...concludeHarm(imported)]
      .flatMap(wrap)
      .map(style.bold),
  ])
}

/** Formats a warning. An indented line in it is a command to paste, which is not wrapped. */
function formatWithCommand(warning: string, style: TextStyle): Section {
  const [text = '', ...commands] = warning.split(/\n(?= )/)
  return [...formatWarning(text.replaceAll('\n', ' '), style), ...commands]
}

/**
 * Returns the summary rows for what the logs show about the real cluster: errors caused by lag, stale reads and 412s.
 */
function listFindings({ log, lagCount, accessLog, dialect }: Imported): readonly Row[] {
  const { status } = DIALECTS[dialect].behind
  const ofAccessLog: Row | null = accessLog && [`${status}s`, `${describeShare(accessLog, status)} in the access log`]
  if (log === null || lagCount === null) return ofAccessLog === null ? [] : [ofAccessLog]
  const { observed, hasStandby, requests } = log
  const stale = countStale(observed)
  const scope = stale > 0 || hasStandby ? '' : ', in these logs'
  return [
    ['lag errors', describeLagCount(lagCount, requests)],
    [
      'stale reads',
      observed.reads === 0
        ? 'unknown: no KV version number shows whether a read was stale'
        : `${countOutOf(stale, observed.reads, 'read')} of KV version 2${scope}; others unknown`,
    ],
    ofAccessLog ?? [`${status}s`, "unknown: never in an audit log; add your load balancer's log"],
  ]
}

function describeLagCount({ certain, likely, kinds }: LagCount, requests: number): string {
  const retried = sumBy(kinds, (kind) => kind.retried)
  const harmless = sumBy(kinds, (kind) => (kind.isHarmless ? kind.errors : 0))
  const parts = [
    certain === null ? 'unknown' : countOutOf(certain, requests, 'request'),
    likely > 0 && (certain === null ? `likely ${countOutOf(likely, requests, 'request')}` : `likely ${likely} more`),
    kinds.length > 0 && `${retried} retried with success`,
    harmless > 0 && `${harmless} harmless`,
  ]
  return parts.filter((part) => part !== false).join(', ')
}

/** Returns the summary rows for what the generated scenario contains, such as its requests, lag and server settings. */
function listContents({ log, coverage, clients, defaultLag: lag, probe, config }: Imported): readonly Row[] {
  const rows: Row[] = []
  if (log !== null) {
    const { simulated, replaced, leftOut } = coverage
    const others = [
      ...(replaced > 0 ? [`${replaced.toLocaleString('en-US')} replaced by similar ones`] : []),
      ...(leftOut > 0 ? [`${leftOut.toLocaleString('en-US')} left out`] : []),
    ]
    rows.push(['simulated', [countOutOf(simulated, log.requests, 'request'), ...others].join(', ')])
  }
  const handOvers = listHandOvers(clients).map(({ writer, reader }) =>
    writer === reader ? `between jobs of ${writer}` : `${writer} to ${reader}`,
  )
  if (handOvers.length > 0) rows.push(['hand-overs', abridge([...new Set(handOvers)])])
  if (lag !== null) rows.push(['lag', `${lag === 'raft' ? 'that of a healthy cluster' : describeLag(lag)}, as probed`])
  if (probe?.stalls !== undefined) rows.push(['stalls', probe.stalls])
  if (config !== null) rows.push(['storage', config.storage ?? 'not named'], ['settings', describeSettings(config)])
  return rows
}

const abridge = (items: readonly string[]): string =>
  items.length > ITEMS_SHOWN_MAX
    ? `${items.slice(0, ITEMS_SHOWN_MAX).join(', ')} and ${items.length - ITEMS_SHOWN_MAX} more`
    : items.join(', ')

/**
 * Returns the warnings to print. With `--verbose`, the warnings about what the log shows are left out, because the
 * detailed sections already contain them.
 */
function listWarnings(imported: Imported, isVerbose: boolean): readonly string[] {
  const { lagCount, skippedLines, warnings } = imported
  const silent = countSilent(imported)
  const ofFindings = [
    lagCount?.certain === null && `The files do not show which requests a standby has answered. ${HOW_TO_TELL}`,
    silent > 0 && `${describeSilentRequests(imported)} ${SILENT_HARM}`,
  ]
  return [
    ...(isVerbose ? [] : ofFindings),
    skippedLines > 0 && `Skipped: ${count(skippedLines, 'line')} without a whole audit entry.`,
    ...warnings,
  ].filter((warning) => warning !== false)
}

/**
 * Returns the closing sentences, which say what harm from lag the logs show. The result is empty if no log was
 * imported.
 */
function concludeHarm(imported: Imported): readonly string[] {
  const { log, lagCount, accessLog, dialect } = imported
  if (log === null && accessLog === null) return []
  const { status } = DIALECTS[dialect].behind
  const { certain = null, likely = 0 } = lagCount ?? {}
  const stale = log === null ? 0 : countStale(log.observed)
  const refused = accessLog?.statuses.find((one) => one.status === status)?.count ?? 0
  const silent = countSilent(imported)
  const proven = [
    certain !== null && certain > 0 && count(certain, 'error'),
    stale > 0 && count(stale, 'stale read'),
  ].filter((part) => part !== false)
  const mayOverlap = proven.length > 1 && log !== null && log.observed.missingReads > 0
  const sentences = [
    proven.length > 0 && `Lag has caused ${joinWords(proven)}${mayOverlap ? ' (a 404 can count as both)' : ''}.`,
    likely > 0 && `Lag has likely caused ${count(likely, (certain ?? 0) > 0 ? 'more error' : 'error')}.`,
    refused > 0 && `${count(refused, 'request')} got a ${status}.`,
    silent > 0 && `${count(silent, 'request')} may have failed silently.`,
  ].filter((sentence) => sentence !== false)
  if (sentences.length > 0) return [sentences.join(' ')]
  return [
    certain === null
      ? 'The logs cannot tell whether lag has caused errors.'
      : 'The logs show no harm from lag, but they cannot show all of it.',
  ]
}
