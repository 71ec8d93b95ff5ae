/** Decides the result of a sweep, prints it, and writes its page, for `sweep` and `merge`. */

import {
  judgeSweep,
  listConclusions,
  listSweepGaps,
  sweepCsv,
  sweepMarkdown,
  sweepText,
  type SweepJson,
} from '@fourtwelve/report'
import { writeReport } from '../page/write-page.ts'
import { exitCodeOf, type ExitCode } from '../terminal/exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { textStyle } from '../terminal/output.ts'
import { say } from '../terminal/say.ts'
import { sayUnknown } from '../terminal/say-unknown.ts'
import { VERSION } from '../terminal/version.ts'
import { sweepData } from './sweep-data.ts'
import type { SweepRuns } from './sweep-runs.ts'

export interface SweepOutput {
  readonly json?: true
  readonly csv?: true
  readonly markdown?: true
  readonly verbose?: true
  readonly report?: string
}

/**
 * Prints a sweep. The verdict is decided here and not saved with a part, because it depends on the rows of all parts.
 */
export function printSweep(
  sweep: SweepJson,
  runs: SweepRuns,
  { json, csv, markdown, verbose, report }: SweepOutput,
  io: Io,
  warnings: readonly string[] = [],
): ExitCode {
  const result = judgeSweep(sweep)
  writeReport(report, io, () => sweepData(sweep, result, runs))
  const isInVerdict = (warning: string): boolean =>
    result.findings.some(({ text }) => text.includes(warning.replace('warning: ', '')))
  const warn = (): void =>
    warnings.filter((one) => !isInVerdict(one)).forEach((warning) => io.stderr.write(`${warning}\n`))
  // Warnings usually come last, so that the figures do not scroll them off the screen. But FAIL or UNKNOWN must be
  // the last line.
  if (result.verdict !== 'pass') warn()
  if (json === true) io.stdout.write(`${JSON.stringify({ ...sweep, ...result })}\n`)
  else if (csv === true) {
    io.stdout.write(sweepCsv(sweep))
    const answers = (sweep.answers ?? []).length === 0 || result.verdict !== 'pass' ? [] : listConclusions(sweep)
    for (const sentence of [...listSweepGaps(sweep), ...answers]) say(io.stderr, sentence)
    sayUnknown(result, io)
  } else if (markdown === true) io.stdout.write(sweepMarkdown(sweep, result, VERSION))
  else io.stdout.write(sweepText(sweep, result, textStyle(io.stdout, io.env), verbose === true))
  if (result.verdict === 'pass') warn()
  return exitCodeOf(result.verdict)
}
