/** Prints the verdict of `compare` or `sweep` beside a format that has no place for it, such as CSV. */

import type { Result } from '@fourtwelve/checker'
import { formatResult } from '@fourtwelve/report'
import type { Io } from './io.ts'
import { textStyle } from './output.ts'

export function sayUnknown(result: Result, { stderr, env }: Io): void {
  if (result.verdict !== 'pass')
    stderr.write(`${formatResult(result, '', textStyle(stderr, env)).verdict.join('\n')}\n`)
}
