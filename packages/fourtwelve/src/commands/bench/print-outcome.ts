/** Prints the rows of `bench` as text, Markdown, JSON or CSV. */

import { CHECK_STATUSES, chooseTables, formatRowsAsCsv, outlineFileRow, outlineFixedRows } from '@fourtwelve/benchmark'
import { escapeMarkdown, formatCodeSpan } from '@fourtwelve/report'
import {
  formatHint,
  formatMark,
  formatScreen,
  formatVerdict,
  joinSections,
  PLAIN,
  type Section,
} from '@fourtwelve/text'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { formatCheck } from './check-rows.ts'
import type { BenchFlags, Outcome } from './outcome.ts'

export interface BenchCall {
  readonly file: string | undefined
  readonly flags: BenchFlags
  /** These warnings about flags without effect have already been printed. */
  readonly unused: readonly string[]
}

const INCOMPLETE = 'The table is incomplete, because bench ended early.'

export const formatBenchCsv = (rows: Outcome['rows'], { file, flags }: Omit<BenchCall, 'unused'>): string =>
  formatRowsAsCsv(rows, file === undefined ? outlineFixedRows(chooseTables(flags.only)) : [outlineFileRow(flags)])

export function printOutcome(
  outcome: Outcome,
  { file, flags, unused }: BenchCall,
  io: Io,
  { isComplete }: { readonly isComplete: boolean },
): void {
  const { screen, rows, whyInvalid, notApplicable, command, mainHints = [] } = outcome
  const doubts = [whyInvalid ?? [], isComplete ? [] : INCOMPLETE].flat()
  if ((flags.json ?? flags.csv ?? flags.markdown) !== true) {
    const style = textStyle(io.stdout, io.env)
    const shown = isComplete
      ? screen
      : { ...screen, hints: [], verdict: formatVerdict('unknown', doubts.join(' '), style) }
    return io.stdout.write(formatScreen(shown, style))
  }
  const check = isComplete ? outcome.check : undefined
  const warnings = [...(screen.warnings ?? []), ...doubts]
  const json = {
    workload: file ?? null,
    valid: whyInvalid === undefined,
    rows,
    not_applicable: Object.keys(notApplicable),
    not_applicable_reasons: notApplicable,
    unmet_conditions: outcome.unmet ?? [],
    warnings: [...unused, ...warnings],
    command,
    complete: isComplete,
    ...(flags.check && { verdict: check?.verdict ?? 'inconclusive' }),
  }
  if (flags.json === true) io.stdout.write(`${JSON.stringify(json)}\n`)
  else if (flags.csv === true) io.stdout.write(formatBenchCsv(rows, { file, flags }))
  else
    io.stdout.write(
      formatMarkdown(
        { ...outcome, check, command: flags.verbose ? `${command} --verbose` : command },
        isComplete ? null : doubts,
      ),
    )
  const style = textStyle(io.stderr, io.env)
  const notes = [
    ...warnings.map((warning) => `warning: ${warning}`),
    ...mainHints.map((hint) => formatHint(hint, style)),
  ]
  io.stderr.write(joinSections([notes, check === undefined ? [] : formatCheck(check, style)]))
}

const joinLines = (lines: Section): string => escapeMarkdown(lines.join(' ').replaceAll(/ +/g, ' '))

/** The verdict comes first, as in `compare`. If bench has ended early, `doubts` replace it. */
function formatMarkdown({ screen, check, command }: Outcome, doubts: Section | null): string {
  const verdict = check === undefined ? screen.verdict : formatCheck({ ...check, problems: [] }, PLAIN)
  const blocks = [
    `**${joinLines(doubts === null ? verdict : ['UNKNOWN', ...doubts])}**`,
    ...(check?.problems ?? []).map((one) => joinLines([formatMark(CHECK_STATUSES[one.verdict], PLAIN), one.reason])),
    ...screen.results.flat().map((table) => table.trimEnd()),
    joinLines(screen.subject),
    ...(screen.warnings ?? []).map((warning) => escapeMarkdown(`Warning: ${warning}`)),
    `Repeat it: ${formatCodeSpan(`npx ${command}`)}`,
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}
