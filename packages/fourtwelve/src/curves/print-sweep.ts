/** Prints the result of a sweep, for `sweep` and `merge`. */

import { sweepText, type SweepJson } from '@fourtwelve/report'
import { EXIT, type ExitCode } from '../terminal/exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { textStyle } from '../terminal/output.ts'

export function printSweep(
  result: SweepJson,
  { json, verbose }: { readonly json?: true; readonly verbose?: true },
  io: Io,
): ExitCode {
  io.stdout.write(
    json === true ? `${JSON.stringify(result)}\n` : sweepText(result, textStyle(io.stdout, io.env), verbose === true),
  )
  return EXIT.pass
}
