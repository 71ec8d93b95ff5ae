/**
 * Formats the output of `fourtwelve run`: one screen for a single file, all tables with `--verbose`, or a short entry
 * for each of several files.
 */

import {
  formatHint,
  formatMark,
  formatNote,
  formatScreen,
  formatWarning,
  HOLD_TERM,
  JOB_TERMS,
  textWidth,
  truncate,
  wrapText,
  type Hint,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import { formatChanges, hasChanges } from '../baseline-table.ts'
import { formatClientWaits } from './client-waits.ts'
import { clientsTable } from './clients-table.ts'
import { faultSummary } from './fault-summary.ts'
import { describeFigures } from './figures-text.ts'
import { cutLines, fitScreen } from './fit-screen.ts'
import { lagTable } from './lag-table.ts'
import { describePace } from './live-text.ts'
import { listRejectionHints, rejectionLines } from './rejections.ts'
import { findRepeatCommand, listDecisiveJobs, listHarm, selectFigures, type RunReport } from '@fourtwelve/verdict'
import { suggestRetries } from './retries-hint.ts'
import { compareCommand, type ReproOptions } from '../repro-command.ts'
import { describeRun, summarizeClients } from './run-summary.ts'
import { fitSteps, foldEqualSteps, needsAttention, stepsTable } from './steps-table.ts'
import { conditionLines, invariantLines, runSummary, violationLines } from './verdict-text.ts'
import { listTokens } from './step-data.ts'
import { formatFirstJob, formatUnluckyJob, type WrongJob } from './wrong-job.ts'
import { countExpectations, describeChecks, describePass } from './pass-text.ts'
import { formatResult, STATUSES } from '../result-text.ts'

export interface RunTextOptions {
  readonly style: TextStyle
  /** A heading to show instead of the scenario's name, above the tables of the verbose text. */
  readonly heading?: string
  /** The file and its settings, for the hints that continue with another command. */
  readonly source?: Pick<ReproOptions, 'file' | 'set'>
  /** The name that was given to `--mitigation`. */
  readonly mitigation?: string | undefined
  /**
   * Whether command-line flags have changed the scenario. If so, the `answer` that the file states may not apply to
   * this run.
   */
  readonly isChanged?: boolean
  readonly wrongJobs?: readonly WrongJob[]
  /** Whether the scenario was run a second time with an identical result. */
  readonly ranTwice?: boolean
  readonly isVerbose?: boolean
}

const QUESTION_LINES_MAX = 2
/**
 * The maximum number of lines for the requests of the example job, which leaves room on the screen for the other
 * sections.
 */
const JOB_LINES_MAX = 9
/** Five clients fit into this many lines, with a heading, the retries of each, the faults, the load and the times. */
const CLIENT_LINES_MAX = 14
/**
 * In a scenario without clients, up to this many lines are reserved for the table of steps, so that a long `answer`
 * cannot crowd it out.
 */
const STEP_LINES_MIN = 8

/** Returns the report for one scenario file as text, including the final newline. */
export function runText(report: RunReport, options: RunTextOptions): string {
  const { style, ranTwice = false } = options
  const { scenario, run } = report
  const passed = `${describePass(report)}${ranTwice ? ' A second run was identical.' : ''}`
  const common = { ...formatResult(report.result, passed, style), hints: listHints(report, options) }
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const pace = report.runtime === 'live' && scenario.clients.length > 0 ? [describePace(run)] : []
  const setup = [describeRun(report, options.mitigation), ...pace].flatMap(wrap).map(style.dim)
  if (options.isVerbose === true) {
    const subject = [
      style.bold(options.heading ?? scenario.name),
      ...(scenario.question === null ? [] : wrap(scenario.question)),
      ...setup,
    ]
    return formatScreen({ ...common, subject, results: listAllResults(report, options) }, style)
  }
  const title = wrap(scenario.question ?? scenario.name)
  const shown = title.slice(0, QUESTION_LINES_MAX)
  if (title.length > shown.length) shown.push(truncate(`${shown.pop()} …`, textWidth(style)))
  const answer = formatAnswer(report, options, style)
  const reserved = Math.min(STEP_LINES_MIN, stepsTable(foldEqualSteps(run.steps), style).length + 1)
  const results = [
    { rank: 3, format: (room: number) => summarizeClients(report, Math.min(room, CLIENT_LINES_MAX), style) },
    { rank: 5, format: (room: number) => fitSteps(run.steps, room, style) },
    { rank: 2, format: (room: number) => formatJob(report, options, Math.min(room, JOB_LINES_MAX), style) },
    { rank: 0, format: (room: number) => cutLines(formatViolations(report, style), room, style) },
    { rank: 1, format: (room: number) => cutLines(formatChanges(report.baseline, style, { room }), room, style) },
    {
      rank: 4,
      format: (room: number) => cutLines(answer, scenario.clients.length > 0 ? room : room - reserved, style),
    },
  ]
  return fitScreen({ ...common, subject: [...shown.map(style.bold), ...setup], results }, style)
}

function listAllResults(report: RunReport, options: RunTextOptions): readonly Section[] {
  const { scenario, run, evaluation } = report
  const { style } = options
  const source = describeFigures(report)
  const tables = [
    stepsTable(run.steps, style, listTokens(report)),
    [
      ...clientsTable(selectFigures(report), style, options.mitigation),
      ...(source === null ? [] : wrapText(`These figures are ${source}.`, textWidth(style))),
    ],
    formatClientWaits(scenario, style),
    rejectionLines(report, style),
    lagTable(report, style),
    faultSummary(report, style),
  ]
  const hasOtherAnswer = scenario.answer !== null && report.result.verdict === 'pass'
  const answer = formatAnswer(report, options, style)
  return [
    ...tables,
    explainTerms(tables.flat().join('\n'), style),
    [...invariantLines(evaluation.invariants, style), ...conditionLines(report, style), style.dim(runSummary(report))],
    formatJob(report, options, Infinity, style),
    formatChanges(report.baseline, style),
    answer.length === 0 && hasOtherAnswer
      ? wrapText(`The file's answer, which this run does not confirm: ${scenario.answer}`, textWidth(style))
      : answer,
  ]
}

/**
 * Formats the `answer` of the scenario file, which is its author's claim about the result. It is shown only if this run
 * supports it, that is, if the unchanged file has expectations and meets them all.
 */
function formatAnswer(report: RunReport, options: RunTextOptions, style: TextStyle): Section {
  const { answer } = report.scenario
  if (
    answer === null ||
    report.result.verdict !== 'pass' ||
    options.isChanged === true ||
    countExpectations(report) === 0
  )
    return []
  return wrapText(`The file's answer: ${answer}`, textWidth(style))
}

function formatJob(report: RunReport, { wrongJobs = [] }: RunTextOptions, room: number, style: TextStyle): Section {
  const harm = (report.simulated ?? report).unlucky?.harm
  if (harm != null && listHarm(report).length === 0) return formatUnluckyJob(harm, room, style)
  const jobs = report.result.verdict === 'pass' ? [] : listDecisiveJobs(report)
  return formatFirstJob(wrongJobs, jobs, room, style, listTokens(report))
}

const formatViolations = ({ evaluation }: RunReport, style: TextStyle): Section =>
  evaluation.invariants.flatMap((result) => (result.verdict === 'violated' ? violationLines(result, style) : []))

function listHints(report: RunReport, { source, mitigation, isVerbose = false }: RunTextOptions): readonly Hint[] {
  const { scenario, run, result } = report
  if (result.verdict === 'pass') return []
  const counts = run.measurements.counts()
  const repeat = findRepeatCommand(report)
  // For failed or stale jobs, suggest `compare` only if lag or a fault may be the cause, because no mitigation fixes a
  // mistake in the file, such as a wrong password. A 412 that was retried successfully does not count as a cause.
  const hasCause = counts.failed_412 + counts.stale_reads + counts.faults + counts.wrong_jobs - counts.failed_jobs > 0
  const needsFix =
    scenario.clients.length > 0 &&
    result.findings.some(({ code, severity }) => severity === 'threshold-missed' && code !== 'worse-than-baseline') &&
    result.verdict !== 'fail'
  return [
    ...(isVerbose ? [] : listRejectionHints(report)),
    ...(repeat === null ? [] : [`see what fails: ${repeat}`]),
    ...(needsFix && source !== undefined ? suggestRetries(report, { ...source, mitigation }) : []),
    ...(needsFix && source !== undefined && (hasCause || counts.wrong_jobs === 0)
      ? [`find a fix: ${compareCommand(source)}`]
      : []),
  ]
}

const TERMS: readonly (readonly [use: RegExp, explanation: string])[] = [
  [/failed jobs|missed own writes|missed hand-overs/, JOB_TERMS],
  [/missed hand-overs/, 'In a hand-over, one job reads what another has just written.'],
  [/hold (\S+->|all|standby|n\d)/, HOLD_TERM],
]

/** Returns the definitions of the project's terms, such as "job", that appear in `text`. */
const explainTerms = (text: string, style: TextStyle): readonly string[] =>
  TERMS.flatMap(([use, explanation]) => (use.test(text) ? wrapText(explanation, textWidth(style)).map(style.dim) : []))

export interface RunLineOptions extends RunTextOptions {
  /** The command that repeats the run. */
  readonly repro: string
  /** The label that identifies the scenario at the start of its entry. */
  readonly label: string
  /** Whether the entry shows all steps, instead of only those that failed or have a mark. */
  readonly showsSteps?: boolean
}

/**
 * Formats the short entry for one file when several files are run. It shows the scenario's question, followed by what
 * was checked or by what went wrong. The file's `answer` is left out, because it is not a result of the run.
 */
export function runLine(report: RunReport, options: RunLineOptions): string {
  const { style, repro, label } = options
  const { scenario, run } = report
  const isPass = report.result.verdict === 'pass'
  const indent = ' '.repeat(label.length + 4)
  const title = scenario.question ?? (label.trim() === scenario.name ? '' : scenario.name)
  const [first = '', ...rest] = wrapText(title, textWidth(style, indent.length))
  const inner: TextStyle = { ...style, columns: style.columns - 2 }
  const failed = run.steps.filter(needsAttention)
  const { warnings, notes, verdict } = formatResult(report.result, '', inner)
  const evidence = [
    ...(options.showsSteps === true
      ? stepsTable(foldEqualSteps(run.steps), inner)
      : fitSteps(failed, JOB_LINES_MAX, inner)),
    ...formatViolations(report, inner),
    ...formatJob(report, options, JOB_LINES_MAX, inner),
    ...(hasChanges(report.baseline) ? formatChanges(report.baseline, inner, { room: 0 }) : []),
    ...warnings.flatMap((warning) => formatWarning(warning, inner)),
    ...notes.flatMap((note) => formatNote(note, inner)),
    ...(isPass ? [] : [formatHint(`run it alone: ${findRepeatCommand(report) ?? repro}`, inner), ...verdict]),
  ]
  const checks = isPass ? wrapText(describeChecks(report), textWidth(style, indent.length)) : []
  return [
    `${formatMark(STATUSES[report.result.verdict], style)} ${style.dim(label)}  ${style.bold(first)}`.trimEnd(),
    ...rest.map((line) => indent + style.bold(line)),
    ...evidence.map((line) => `  ${line}`),
    ...checks.map((line) => indent + line),
    '',
  ].join('\n')
}
