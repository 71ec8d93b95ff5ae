/** A grade as Markdown, for a ticket or a pull request. */

import { showControlCharacters } from '@fourtwelve/text'
import { escapeMarkdown, formatCodeBlock, formatCodeSpan } from '../escape.ts'
import { STATUSES } from '../result-text.ts'
import { buildGradeGrid, GRID_MARKS } from './grade-grid.ts'
import type { GradedTrial, GradeReport } from './grade-report.ts'
import {
  describeDifference,
  describeOmitted,
  describeResult,
  listBaselineHints,
  findSameFix,
  listFailures,
  listGradeRemarks,
  listLagNotes,
  listRequestCells,
  REQUEST_TITLES,
  selectRequests,
  writeGradeHeadline,
} from './grade-sentences.ts'

export function gradeMarkdown(report: GradeReport): string {
  const paragraphs = [
    `## Grade of ${formatCodeSpan(report.command)}`,
    `**${STATUSES[report.verdict].toUpperCase()}: ${escapeMarkdown(writeGradeHeadline(report))}**`,
    ...listGradeRemarks(report).map(escapeMarkdown),
    writeTable(
      ['Trial', 'Result', 'What the client did'],
      report.trials.map((trial) => [trial.name, describeResult(trial), trial.reason]),
    ),
    ...writeGrid(report),
    ...listLagNotes(report).map(escapeMarkdown),
    ...listBaselineHints(report).map((hint) => escapeMarkdown(`Hint: ${hint}.`)),
    ...listFailures(report).flatMap((trial) => explainFailure(report, trial)),
  ]
  return `${paragraphs.join('\n\n')}\n`
}

function writeGrid(report: GradeReport): readonly string[] {
  const grid = buildGradeGrid(report)
  if (grid === null) return []
  const rows = grid.rows.map(({ request, results }) => [
    request,
    ...results.map((each) => (each === null ? '' : GRID_MARKS[each])),
  ])
  return [writeTable(['Request', ...grid.trials], rows), escapeMarkdown(grid.legend)]
}

function explainFailure(report: GradeReport, trial: GradedTrial): readonly string[] {
  const { name, reason, fix, output, repeat } = trial
  const requests = selectRequests(trial)
  const sameFix = findSameFix(report, trial)
  const lines = sameFix === null ? fix?.lines : null
  return [
    `### ${name}`,
    escapeMarkdown(`${reason} ${describeOmitted(trial, requests.length) ?? ''}`),
    ...(requests.length === 0 ? [] : [writeTable(REQUEST_TITLES, requests.map(listRequestCells))]),
    ...trial.differences.map(describeDifference).map(escapeMarkdown),
    ...(name === 'baseline' && output !== '' ? ['Its output ended with:', writeCodeBlock(output)] : []),
    ...(fix === null
      ? []
      : [`**Fix:** ${escapeMarkdown(fix.advice)}${sameFix === null ? '' : ` See the code of ${sameFix}.`}`]),
    ...(lines == null
      ? []
      : [escapeMarkdown(`In ${lines.where} (tested ${lines.tested}):`), writeCodeBlock(lines.text)]),
    'To repeat it:',
    writeCodeBlock(repeat),
  ]
}

const writeTable = (titles: readonly string[], rows: readonly (readonly string[])[]): string =>
  [titles, titles.map(() => '---'), ...rows.map((cells) => cells.map(escapeMarkdown))]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n')

const writeCodeBlock = (text: string): string => formatCodeBlock(showControlCharacters(text))
