/**
 * Formats the result of `compare` as Markdown, and provides the sentences that the terminal and HTML outputs also use.
 */

import { findObstacle, isBaseline, type ComparedMitigation, type Snippet } from '@fourtwelve/comparison'
import { AS_WRITTEN, hasOwnRetries } from '@fourtwelve/scenario'
import { JOB_TERMS } from '@fourtwelve/text'
import { showsMiss } from './advice-thresholds.ts'
import { CLIENT_COLUMNS, clientCells } from './client-lines.ts'
import { listMainResults, writeAdvice } from './comparison-advice.ts'
import { listFigures, writeLegend, type Figure } from './comparison-columns.ts'
import {
  acrossClustersText,
  describeSample,
  listAssumptions,
  workloadText,
  type ComparisonReport,
} from './comparison-report.ts'
import { comparisonRow } from './comparison-rows.ts'
import { escapeMarkdown, formatCodeBlock, formatCodeSpan, formatMarkdownTable } from '../escape.ts'
import { listOmittedWaits, listOverloads } from './load-text.ts'
import { isRefutedByLog, ownClientTable } from './own-clients.ts'
import { listRowReasons } from './row-reasons.ts'

/**
 * Returns the caption of a code snippet, such as `haproxy.cfg (tested with HAProxy 2.6):`. The caller puts "In" before
 * it.
 */
export const introduce = ({ where, tested }: Snippet): string => `${where} (tested ${tested}):`

const describeAssumptions = (report: ComparisonReport): string =>
  [`Assumed: ${listAssumptions(report.scenario).join('; ')}.`, ...describeSample(report)].join(' ')

export const describeSetup = (report: ComparisonReport): string =>
  `${workloadText(report)} ${describeAssumptions(report)}`

/**
 * Groups mitigations by the reason why they were excluded, and returns a sentence for each group, such as
 * `Not applicable: a, b (reason).` A group with more than `namesMax` mitigations gives their number instead of their
 * names.
 */
export function groupByReason(
  title: string,
  rows: ComparisonReport['notApplicable'],
  namesMax: number = Infinity,
): readonly string[] {
  const listNames = (reason: string): string => {
    const names = rows.flatMap((row) => (row.reason === reason ? [row.mitigation] : []))
    return names.length > namesMax ? `${names.length} mitigations` : names.join(', ')
  }
  return [...new Set(rows.map(({ reason }) => reason))].map((reason) => `${title}: ${listNames(reason)} (${reason}).`)
}

/**
 * Returns sentences that list the mitigations that do not apply to the scenario, and the shown mitigations that the
 * user cannot adopt or that lack a tick despite a sample without failures, with the reasons.
 */
export function listExclusions(report: ComparisonReport, shown: readonly ComparedMitigation[]): readonly string[] {
  const { notApplicable, scenario, recommendation } = report
  // Leave out a combination such as `a+b` if `a` or `b` is already listed as not applicable.
  const plain = notApplicable.filter((row) =>
    notApplicable.every((other) => other === row || !row.mitigation.split('+').includes(other.mitigation)),
  )
  const blocked = shown.flatMap(({ mitigation }) => {
    const reason = findObstacle(mitigation, scenario)
    // Skip the recommended mitigation, because the advice already warns about its obstacle. It can have one if `--only`
    // left no other choice.
    return reason === null || mitigation === recommendation?.best.mitigation
      ? []
      : [{ mitigation: mitigation.name, reason }]
  })
  return [
    ...groupByReason('Not applicable', plain),
    ...groupByReason('Not recommended', blocked),
    ...listOverloads(shown, scenario),
    ...listOmittedWaits(shown, report),
    ...listRowReasons(shown, report),
  ]
}

export function nameRow(report: ComparisonReport, { mitigation }: ComparedMitigation): string {
  if (!isBaseline(mitigation)) return mitigation.name
  const hasRetries = report.scenario.clients.some(hasOwnRetries)
  if (isRefutedByLog(report)) return `${hasRetries ? AS_WRITTEN : 'none'} (simulated)`
  return hasRetries ? AS_WRITTEN : 'none (today)'
}

export function formatCells(
  report: ComparisonReport,
  result: ComparedMitigation,
  figures: readonly Figure[],
): readonly string[] {
  const figured = comparisonRow(result, report)
  // Only a row without failed or stale jobs gets this remark, because only such a row could be mistaken for a pass.
  const miss = figured.wrong_share === 0 && showsMiss(result, report.scenario) ? ' (misses a threshold)' : ''
  const row = { ...figured, mitigation: nameRow(report, result) + miss }
  return figures.map(({ text }) => text(row))
}

/**
 * Formats the comparison as Markdown for a ticket or a pull request. The recommendation comes first, and the full table
 * is in a collapsed section.
 */
export function comparisonMarkdown(report: ComparisonReport): string {
  const { headline, doubt, text, scope, code, cost, warnings } = writeAdvice(report)
  const formatResults = (results: readonly ComparedMitigation[], figures: readonly Figure[]): string =>
    formatMarkdownTable(
      figures,
      results.map((result) => formatCells(report, result, figures)),
    )
  const [mainFigures, allFigures] = [listFigures(report.scenario, false), listFigures(report.scenario, true)]
  const own = ownClientTable(report)
  const blocks = [
    `**${escapeMarkdown(headline)}**`,
    ...[doubt, `${text} ${scope}`].map(escapeMarkdown),
    formatMarkdownTable(own.columns, own.cells),
    escapeMarkdown(own.legend),
    ...code.flatMap((snippet) => [escapeMarkdown(`In ${introduce(snippet)}`), formatCodeBlock(snippet.text)]),
    ...[cost === '' ? '' : `Cost: ${cost}`, ...warnings].map(escapeMarkdown),
    formatResults(listMainResults(report), mainFigures),
    escapeMarkdown(`${JOB_TERMS} ${describeSetup(report)}`),
    '<details><summary>All mitigations</summary>',
    formatResults(report.results, allFigures),
    ...[writeLegend(allFigures), ...listExclusions(report, report.results), acrossClustersText(report)].map(
      escapeMarkdown,
    ),
    // As on the screen, a single well-known client is left out, because its row would repeat a row above.
    formatMarkdownTable(CLIENT_COLUMNS, clientCells(report).length > 1 ? clientCells(report) : []),
    `Repeat it: ${formatCodeSpan(report.command)}`,
    '</details>',
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}
