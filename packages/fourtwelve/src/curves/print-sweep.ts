/** Prints the result of a sweep, for `sweep` and `merge`. */

import { listSweepGaps, sweepCsv, sweepText, type SweepJson } from '@fourtwelve/report'
import { EXIT, type ExitCode } from '../terminal/exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { textStyle } from '../terminal/output.ts'
import { say } from '../terminal/say.ts'

export interface SweepOutput {
  readonly json?: true
  readonly csv?: true
  readonly verbose?: true
}

export function printSweep(result: SweepJson, { json, csv, verbose }: SweepOutput, io: Io): ExitCode {
  const { why_invalid: reasons = [] } = result
  if (json === true) io.stdout.write(`${JSON.stringify(result)}\n`)
  else if (csv === true) {
    io.stdout.write(sweepCsv(result))
    for (const sentence of [...listSweepGaps(result), ...reasons]) say(io.stderr, sentence)
  } else io.stdout.write(sweepText(result, textStyle(io.stdout, io.env), verbose === true))
  return reasons.length === 0 ? EXIT.pass : EXIT.inconclusive
}
