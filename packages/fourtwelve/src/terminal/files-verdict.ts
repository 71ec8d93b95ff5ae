/** Formats the line that ends the output of a command with several results. */

import { formatVerdict, type TextStyle } from '@fourtwelve/text'
import { EXIT, summarize, worstExitCode, type ExitCode } from './exit-codes.ts'

/** Returns a text such as `FAIL 2 files: 1 passed, 1 failed`, where `start` is `2 files: `. It ends with a newline. */
export function formatFilesVerdict(codes: readonly ExitCode[], start: string, style: TextStyle): string {
  const worst = worstExitCode(codes)
  const status = worst === EXIT.pass ? 'pass' : worst === EXIT.inconclusive ? 'unknown' : 'fail'
  return `${formatVerdict(status, start + summarize(codes), style).join('\n')}\n`
}
