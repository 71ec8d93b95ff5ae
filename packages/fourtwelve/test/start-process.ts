/** Runs the command as a process. */

import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { inject } from 'vitest'
import { dropProgress } from '../../../test/kit/progress.ts'

/** This entry point first compares all sources with the bundle, which the global setup has already done. */
export const CLONE_BIN: string = fileURLToPath(new URL('../bin/fourtwelve.js', import.meta.url))

export const BIN: string = inject('isBundled')
  ? fileURLToPath(new URL('../../../release/bin/fourtwelve.js', import.meta.url))
  : CLONE_BIN

export interface EndedProcess {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

/** `cwd` is the working directory, `input` the standard input. */
export const startIn =
  (cwd: string, input = '') =>
  (...argv: readonly string[]): EndedProcess => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [BIN, ...argv], { cwd, input, encoding: 'utf8' })
    return { code: status, out: stdout, err: dropProgress(stderr) }
  }
