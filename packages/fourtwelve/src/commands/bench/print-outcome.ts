/** Prints the rows of `bench` as text, Markdown, JSON or CSV. */

import { chooseTables, formatRowsAsCsv, outlineFileRows, outlineFixedRows } from '@fourtwelve/benchmark'
import { createSheet, formatResult, sheetMarkdown, type Sheet } from '@fourtwelve/report'
import { formatScreen, type Screen, type Section, type TextStyle } from '@fourtwelve/text'
import { decideResult, type Finding } from '@fourtwelve/checker'
import { escapeNonAscii } from '../../baselines/source.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import type { BenchFlags, Outcome } from './outcome.ts'

export interface BenchCall {
  readonly file: string | undefined
  /** The user's command and its arguments, which follow `--`. */
  readonly words?: readonly [string, ...string[]] | undefined
  readonly flags: BenchFlags
}

const INCOMPLETE: Finding = {
  code: 'stopped',
  severity: 'inconclusive',
  text: 'The table is incomplete, because bench ended early.',
}

export const formatBenchCsv = (rows: Outcome['rows'], { file, words, flags }: BenchCall): string =>
  formatRowsAsCsv(
    rows,
    (file ?? words) === undefined ? outlineFixedRows(chooseTables(flags.only)) : outlineFileRows(flags),
  )

/** A pass keeps the verdict of the screen, which for a plain benchmark is the answer that it has measured. */
function addResult({ screen, result }: Pick<Outcome, 'screen' | 'result'>, style: TextStyle): Screen {
  const shown = formatResult(result, '', style)
  return { ...screen, ...shown, verdict: result.verdict === 'pass' ? screen.verdict : shown.verdict }
}

export const formatOutcome = (outcome: Pick<Outcome, 'screen' | 'result'>, style: TextStyle): string =>
  formatScreen(addResult(outcome, style), style)

export function printOutcome(
  measured: Outcome,
  call: BenchCall,
  io: Io,
  { isComplete }: { readonly isComplete: boolean },
): void {
  const { file, flags } = call
  const { rows, whyInvalid, notApplicable, command } = measured
  const result = isComplete ? measured.result : decideResult([...measured.result.findings, INCOMPLETE])
  const output = measured.output === undefined ? [] : [measured.output]
  const outcome = {
    ...measured,
    result,
    screen: { ...measured.screen, results: [...measured.screen.results, ...output] },
  }
  if ((flags.json ?? flags.csv ?? flags.markdown) !== true)
    return io.stdout.write(formatOutcome(outcome, textStyle(io.stdout, io.env)))
  const json = {
    workload: file ?? null,
    valid: whyInvalid === undefined,
    ...outcome.origin,
    rows: rows.map((row, at) => ({ ...row, ...outcome.samples?.[at] })),
    not_applicable: Object.keys(notApplicable),
    not_applicable_reasons: notApplicable,
    unmet_conditions: outcome.unmet ?? [],
    warnings: result.findings.flatMap(({ severity, text }) =>
      severity === 'fail' || severity === 'threshold-missed' ? [] : text,
    ),
    command,
    complete: isComplete,
    ...result,
    ...outcome.saved,
  }
  if (flags.json === true) io.stdout.write(`${escapeNonAscii(JSON.stringify(json))}\n`)
  else if (flags.csv === true) io.stdout.write(formatBenchCsv(rows, call))
  else io.stdout.write(sheetMarkdown(shareOutcome(outcome, flags)))
  const style = textStyle(io.stderr, io.env)
  const { verdict, ...shown } = addResult(outcome, style)
  const hasVerdict = flags.check === true || flags.baseline !== undefined || result.verdict !== 'pass'
  io.stderr.write(
    formatScreen({ ...shown, subject: [], results: output, hints: [], verdict: hasVerdict ? verdict : [] }, style),
  )
}

const joinLines = (lines: Section): string => lines.join(' ').replaceAll(/ +/g, ' ')

export const shareOutcome = ({ shared, result, origin, command }: Outcome, { verbose }: BenchFlags): Sheet =>
  createSheet({
    result,
    origin,
    tables: shared.tables,
    passed: joinLines(shared.verdict),
    subject: joinLines(shared.subject),
    // For a program, `command` already has `--verbose`, because no flag of bench can follow the words after `--`.
    command: `npx ${command}${verbose && !command.includes(' --verbose ') ? ' --verbose' : ''}`,
  })
