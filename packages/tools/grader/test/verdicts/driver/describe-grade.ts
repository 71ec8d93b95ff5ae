/** Writes the runs and the report of a case as the text that its file expects. A baseline that passes is left out. */

import { gradeMarkdown, gradeText, type GradedTrial, type GradeReport } from '@fourtwelve/report'
import { PLAIN } from '@fourtwelve/text'
import type { GradedCase } from './grade-case.ts'
import type { RecordedRun } from './program.ts'

const MARKS = { pass: '✓', fail: '✗', 'not-exercised': '?' }
const REQUESTS_SHOWN = 6
const BASELINE_RUNS = 2

function markTrial({ result, coverage }: GradedTrial): string {
  if (coverage === 'not-applicable') return '-'
  return coverage === 'partial' && result === 'pass' ? '~' : MARKS[result]
}

/** Returns a mark for each trial after the baseline, and `!` if the grade is inconclusive. */
export const markGrade = ({ trials, result }: GradeReport): string =>
  trials.slice(1).map(markTrial).join('') + (result === 'inconclusive' ? '!' : '')

/** Replaces equal neighbors with one item and their number, such as `412 ×3`. */
function countRepeats(items: readonly string[]): readonly string[] {
  const starts = items.flatMap((item, at) => (item === items[at - 1] ? [] : [at]))
  return starts.map((start, at) => {
    const length = (starts[at + 1] ?? items.length) - start
    return length === 1 ? items[start] : `${items[start]} ×${length}`
  })
}

const isPlain = (attempt: string): boolean => /^20\d$/.test(attempt)

/** Lists the requests that did not simply succeed on n0, and how the run ended. */
function describeRun({ requests, code, durationMs }: RecordedRun): string {
  const unusual = requests
    .filter(({ attempts }) => !attempts.every(isPlain))
    .map(({ name, attempts }) => {
      const short = name.replace(/secret\/data\/|auth\/(?:userpass|token)\//, '').replace(/[\da-f]{12}/, '*')
      return `${short} ${countRepeats(attempts).join(' ')}`
    })
  const all = countRepeats(unusual)
  const shown =
    all.length > REQUESTS_SHOWN ? [...all.slice(0, REQUESTS_SHOWN), `${all.length - REQUESTS_SHOWN} more`] : all
  const time = durationMs < 150 ? '' : ` after ${(durationMs / 1_000).toFixed(1)} s`
  return `run: ${shown.join(', ') || 'no error'} → ${code === null ? 'stopped' : `exit ${code}`}${time}`
}

function describeTrial(trial: GradedTrial, show: string | undefined): readonly string[] {
  const { name, reason, untested, positions, differences, fix, waits_ms: waits } = trial
  const facts = [
    `requests ${countRepeats(positions.map(({ result }) => MARKS[result])).join(' ') || 'none'}`,
    `exit ${trial.exit_code}`,
    ...(trial.timed_out ? ['timed out'] : []),
    ...(waits.length === 0 ? [] : [`waits ${countRepeats(waits.map(String)).join(' ')}`]),
    ...(fix === null ? [] : [`cause ${fix.cause}`]),
  ]
  const isImplied = [null, reason].includes(untested)
  const details = [
    facts.join('; '),
    ...(isImplied ? [] : [`untested: ${untested}`]),
    ...differences.map(({ text, ignore }) => (ignore === null ? text : `${text} (${ignore})`)),
    ...(show === 'advice' ? describeAdvice(trial) : []),
    ...(show === 'requests' ? describeRequests(trial) : []),
  ]
  return [`${markTrial(trial)} ${name}: ${reason}`, ...details.map((line) => `  ${line}`)]
}

function describeAdvice({ fix }: GradedTrial): readonly string[] {
  if (fix === null) return []
  const code = fix.lines === null ? 'no code' : `code in ${fix.lines.where.split(/[,;] /, 1)[0]}`
  return [`${fix.title} / ${fix.note}`, fix.advice, `${code}${fix.by_proxy ? ', by proxy' : ''}`]
}

function describeRequests({ requests, positions, request_count, retries, error_line }: GradedTrial): readonly string[] {
  const list = (rows: readonly object[]): readonly string[] => {
    const lines = rows.map((row) => Object.values(row).map(String).join(' | ').trimEnd())
    return lines.length > 8 ? [...lines.slice(0, 5), `${lines.length - 7} more`, ...lines.slice(-2)] : lines
  }
  return [`${request_count} sent, ${retries} retried, error ${error_line}`, ...list(requests), ...list(positions)]
}

export function describeGrade({ report, runs, show }: GradedCase): string {
  if (show === 'text') return gradeText(report, PLAIN).trimEnd()
  if (show === 'markdown') return gradeMarkdown(report).trimEnd()
  const { trials, result, incomplete, client, longest_lag: lag } = report
  const hasUsualBaseline = trials.length > 1 && markTrial(trials[0]) === '✓'
  const summary = [
    result,
    ...(incomplete.length === 0 ? [] : [`incomplete ${incomplete.join()}`]),
    ...(client === 'other' ? [] : [`client ${client}`]),
    ...(lag === null ? [] : [`survives a lag of ${lag.at_least ? 'at least ' : ''}${lag.ms} ms`]),
    ...report.warnings.map((warning) => `warns "${warning.split(/[.,] /, 1)[0]}"`),
  ]
  return [
    ...countRepeats(runs.slice(hasUsualBaseline ? BASELINE_RUNS : 0).map(describeRun)),
    ...trials.slice(hasUsualBaseline ? 1 : 0).flatMap((trial) => describeTrial(trial, show)),
    `grade: ${summary.join('; ')}`,
  ].join('\n')
}
