/**
 * Skips tests that need a program that this machine lacks, and says why:
 *
 *     describe.skipIf(lacks('haproxy', '-v'))('behind HAProxy', () => { ... })
 *
 * `.ci/run` installs every such program, so it expects no skip: it counts them, and fails if there is one. A test that
 * does not apply to a run is therefore left undeclared instead of skipped.
 */

import { spawnSync } from 'node:child_process'
import { WAIT_TIMEOUT_MS } from './timeouts.ts'

/** Tells whether there is a reason to skip, and prints it. */
export function shouldSkip(reason: string | null): boolean {
  // Unlike `console`, the stream is shown by every reporter, also for a file in which no test runs.
  if (reason !== null) process.stderr.write(`skipped: ${reason}\n`)
  return reason !== null
}

/** Tells whether a command such as `go version` fails on this machine, and prints that as the reason to skip. */
export function lacks(program: string, ...words: readonly string[]): boolean {
  const { status } = spawnSync(program, words, { stdio: 'ignore', timeout: WAIT_TIMEOUT_MS })
  return shouldSkip(status === 0 ? null : `\`${[program, ...words].join(' ')}\` does not work on this machine`)
}

/** Tells whether this is Windows, and prints what it lacks, such as `POSIX shell`, as the reason to skip. */
export const lacksOnWindows = (feature: string): boolean =>
  shouldSkip(process.platform === 'win32' ? `Windows has no ${feature}` : null)
