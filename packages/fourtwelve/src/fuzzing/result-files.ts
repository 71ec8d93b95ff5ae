/** Writes the files of a search, whose result must not be lost to a bad path. */

import { junitXml, type Case } from '@fourtwelve/report'
import { UserError } from '@fourtwelve/text'
import type { Io } from '../terminal/io.ts'

/** Returns null, or an error message: the caller can print the text instead. */
export function writeFile(path: string, text: string, ifExists: 'replace' | 'refuse', io: Io): string | null {
  try {
    const sink = io.createFile(path, ifExists)
    sink.write(text)
    sink.close()
    return null
  } catch (error) {
    if (error instanceof UserError) return error.message
    throw error
  }
}

/**
 * Writes a search as one test case, if `--junit` has named a file. `failure` is null for a pass.
 * Each warning is a skipped case, so that CI shows what a pass has not tested.
 */
export function writeFuzzJunit(
  path: string | undefined,
  name: string,
  failure: string | null,
  io: Io,
  warnings: readonly string[] = [],
): void {
  if (path === undefined) return
  const outcome = failure === null ? 'passed' : 'failed'
  const cases: readonly Case[] = [
    { name: 'no seed breaks anything', outcome, seconds: 0, message: failure ?? '' },
    ...warnings.map((message, at): Case => ({ name: `warning ${at + 1}`, outcome: 'skipped', seconds: 0, message })),
  ]
  const problem = writeFile(path, junitXml([{ kind: 'cases', name: `fuzz ${name}`, cases }]), 'replace', io)
  if (problem !== null) io.stderr.write(`${problem}\n`)
}
