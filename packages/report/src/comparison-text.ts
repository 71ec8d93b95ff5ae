/** A comparison of mitigations as a table with a recommendation, as Markdown, CSV and JSON. */

import { rateOf, recommend, type MitigationResult, type Snippet } from '@fourtwelve/comparison'
import { formatLag } from '@fourtwelve/cluster'
import type { JsonValue } from '@fourtwelve/protocol'
import { CLIENT_COLUMNS, clientCells, clientLines, clientRows, type ClientRow } from './client-lines.ts'
import { comparisonRow, figureRow, FIGURES, type ComparisonRow } from './comparison-rows.ts'
import {
  acrossClustersText,
  alternativeLines,
  bestAcrossClustersText,
  lagPercentilesMs,
  recommendationText,
  workloadText,
  type ComparisonReport,
} from './comparison-report.ts'
import { textWidth, wrapLines, type TextStyle } from './text.ts'
import { shownColumns, textTable, type Row } from './text-table.ts'

export interface ComparisonJson {
  readonly workload: string
  readonly runtime: 'simulation' | 'live'
  readonly lag: JsonValue
  readonly measured_lag_ms: { readonly p10: number | null; readonly p50: number | null; readonly p90: number | null }
  readonly standbys: number
  /** Flows of all clients together. Null if none has a rate. */
  readonly jobs_per_second: number | null
  readonly seed: number
  readonly runs: number
  /** Best first. */
  readonly rows: readonly ComparisonRow[]
  readonly not_applicable: readonly string[]
  /** What it means for programs that people run. */
  readonly clients: readonly ClientRow[]
  readonly recommendation: {
    readonly mitigation: string
    readonly text: string
    readonly code: readonly Snippet[]
    readonly equal: readonly string[]
    /** `only`: the one part that has to be changed, or `load` if the active node has to carry everything. */
    readonly alternatives: readonly { readonly only: string; readonly mitigation: string }[]
  }
  readonly command: string
}

export function comparisonJson(report: ComparisonReport): ComparisonJson {
  const { workload, scenario, runtime, results, notApplicable, runs, command } = report
  const { best, equal, alternatives } = recommend(results)
  return {
    workload,
    runtime,
    lag: formatLag(scenario.lag.default),
    measured_lag_ms: lagPercentilesMs(results),
    standbys: scenario.topology[0].standbys,
    jobs_per_second: rateOf(scenario),
    seed: scenario.seed,
    runs,
    rows: results.map((result) => comparisonRow(result, report.acrossClusters)),
    not_applicable: notApplicable,
    clients: clientRows(results),
    recommendation: {
      mitigation: best.mitigation.name,
      text: recommendationText(report),
      code: codeOf(best),
      equal: equal.map(({ mitigation }) => mitigation.name),
      alternatives: alternatives.map(({ only, result }) => ({ only, mitigation: result.mitigation.name })),
    },
    command,
  }
}

const codeOf = ({ mitigation }: MitigationResult): readonly Snippet[] => mitigation.changes.flatMap(({ code }) => code)

export function comparisonText(report: ComparisonReport, style: TextStyle): string {
  const { results, notApplicable, command } = report
  const { best } = recommend(results)
  const paragraph = (text: string): readonly string[] => wrapLines(text, textWidth(style)).split('\n')
  const rows = results.flatMap((result) => tableRows(result, result === best, style))
  const clients = clientLines(results, style)
  return `${[
    ...paragraph(workloadText(report)),
    '',
    ...textTable(FIGURES, rows, { style }),
    '',
    ...legendLines(rows, style).flatMap(paragraph).map(style.dim),
    ...(notApplicable.length === 0
      ? []
      : paragraph(`Not applicable to this workload: ${notApplicable.join(', ')}.`).map(style.dim)),
    ...(clients.length === 0 ? [] : ['', ...clients]),
    '',
    ...paragraph(recommendationText(report)),
    ...codeOf(best).flatMap(({ where, text }) => [
      '',
      ...paragraph(`  ${where}:`).map(style.dim),
      ...text.split('\n').map((line) => `    ${line}`),
    ]),
    '',
    ...paragraph(bestAcrossClustersText(report)).map(style.dim),
    ...alternativeLines(report).flatMap(paragraph),
    '',
    style.dim('The lines for another mitigation: --only NAME'),
    style.dim(`Repeat it: ${command}`),
  ].join('\n')}\n`
}

/** A wider change can cost the column p95 at 80 columns. */
const CHANGE_WIDTH_MAX = 27

/** Continues a long command at its first option, as a shell accepts it. */
const wrapCommand = (line: string): string => (line.length > CHANGE_WIDTH_MAX ? line.replace(' -', ' \\\n  -') : line)

/** A row for each change of a mitigation, because two lines to change are too wide for one. */
function tableRows(result: MitigationResult, isBest: boolean, { bold }: TextStyle): readonly Row[] {
  const row = figureRow(result)
  const changes = result.mitigation.changes.map(({ line }) => wrapCommand(line)).join(' +\n')
  return changes.split('\n').map((change, at) => {
    const texts = FIGURES.map(({ title, text }) => (title === 'change' ? change : at === 0 ? text(row) : ''))
    return { cells: texts.map((text) => (isBest ? { text, paint: bold } : { text })) }
  })
}

function legendLines(rows: readonly Row[], style: TextStyle): readonly string[] {
  const shown = shownColumns(FIGURES, rows, style)
  const dropped = FIGURES.filter((figure) => !shown.includes(figure)).map(({ title }) => title)
  return [
    ...shown.flatMap(({ title, help }) => (help === '' ? [] : [`${title}: ${help}`])),
    ...(dropped.length === 0
      ? []
      : [`More columns (${dropped.join(', ')}): a wider terminal, COLUMNS=100, or --markdown`]),
  ]
}

/** For a ticket or a pull request: the decision first, the whole table folded. */
export function comparisonMarkdown(report: ComparisonReport): string {
  const { results, command } = report
  const { best } = recommend(results)
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  const clients = clientCells(results)
  return `${[
    recommendationText(report),
    ...codeOf(best).flatMap(({ where, text }) => ['', `${where}:`, '', '```', text, '```']),
    ...alternativeLines(report),
    ...(clients.length === 0
      ? []
      : [
          '',
          line(CLIENT_COLUMNS.map(({ title }) => title)),
          line(CLIENT_COLUMNS.map(() => '---')),
          ...clients.map(line),
        ]),
    '',
    '<details><summary>All mitigations</summary>',
    '',
    workloadText(report),
    '',
    line(FIGURES.map(({ title }) => title)),
    line(FIGURES.map(({ align }) => (align === 'right' ? '---:' : '---'))),
    ...results.map((result) => {
      const row = comparisonRow(result, report.acrossClusters)
      return line(FIGURES.map(({ title, text }) => (title === 'change' ? code(text(row)) : text(row))))
    }),
    '',
    ...FIGURES.flatMap(({ title, help }) => (help === '' ? [] : [`- *${title}*: ${help}`])),
    '',
    acrossClustersText(report),
    '',
    `Repeat it: \`${command}\``,
    '',
    '</details>',
  ].join('\n')}\n`
}

const code = (text: string): string => (text === '' ? '' : `\`${text}\``)

const CSV: Readonly<Record<string, (row: ComparisonRow) => string | number | boolean | null>> = {
  mitigation: (row) => row.mitigation,
  jobs: (row) => row.jobs,
  failed: (row) => row.failed,
  failed_share: (row) => row.failed_share,
  old_value: (row) => row.old_value,
  old_value_share: (row) => row.old_value_share,
  job_time_p50_ms: (row) => row.job_time_ms.p50,
  job_time_p95_ms: (row) => row.job_time_ms.p95,
  active_share: (row) => row.active_share,
  writes_per_job: (row) => row.writes_per_job,
  change: (row) => row.change,
  works_across_clusters: (row) => row.works_across_clusters,
}

/** RFC 4180, with a header. An empty field is a time that never comes. */
export const comparisonCsv = (report: ComparisonReport): string =>
  [
    Object.keys(CSV).join(','),
    ...report.results.map((result) => {
      const row = comparisonRow(result, report.acrossClusters)
      return Object.values(CSV)
        .map((value) => csvField(value(row)))
        .join(',')
    }),
  ]
    .map((line) => `${line}\r\n`)
    .join('')

function csvField(value: string | number | boolean | null): string {
  const text = String(value ?? '')
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}
