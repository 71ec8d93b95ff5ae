/** Errors as text. */

import type { Io } from './io.ts'
import { VERSION } from './version.ts'

/** The message for a bug. `repro` is the command that repeats it. */
export function internalError(error: unknown, repro: string, env: Io['env']): string {
  const message = error instanceof Error ? error.message : String(error)
  const isDebugging = (env['FOURTWELVE_DEBUG'] ?? '') !== ''
  return [
    `fourtwelve ${VERSION}: internal error: ${message}. This is a bug: please report it with this line and the file that was run.`,
    isDebugging && error instanceof Error ? (error.stack ?? '') : 'Set FOURTWELVE_DEBUG=1 to print the stack trace.',
    repro,
  ].join('\n')
}
