/** Formats the summary line that ends the output when `run` is given several files. */

import { count, formatVerdict, type Status, type TextStyle } from '@fourtwelve/text'
import { EXIT, summarize, worstExitCode, type ExitCode } from '../../terminal/exit-codes.ts'

export interface FileEnding {
  readonly code: ExitCode
  /** `isUnchecked` is true if the file passed only because something was not checked. With `--strict`, it fails. */
  readonly isUnchecked?: boolean
}

/** Returns a summary such as `FAIL 2 files: 1 passed, 1 failed`, including the final newline. */
export function formatFilesVerdict(endings: readonly FileEnding[], time: string, style: TextStyle): string {
  const codes = endings.flatMap(({ code, isUnchecked }) => (isUnchecked === true ? [] : [code]))
  const unchecked = endings.length - codes.length
  const worst = worstExitCode(endings.map(({ code }) => code))
  const passed: Status = unchecked > 0 ? 'unchecked' : 'pass'
  const status = worst === EXIT.pass ? passed : worst === EXIT.inconclusive ? 'unknown' : 'fail'
  const parts = [summarize(codes), unchecked === 0 ? '' : `${unchecked} unchecked`]
  const text = `${count(endings.length, 'file')}${time}: ${parts.filter((part) => part !== '').join(', ')}`
  return `${formatVerdict(status, text, style).join('\n')}\n`
}
