/** Writes the files of a search, whose result must not be lost to a bad path. */

import { explainVerdict, junitXml, type Case } from '@fourtwelve/report'
import { UserError } from '@fourtwelve/text'
import { type Result } from '@fourtwelve/checker'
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

/** Writes a search as one test case, if `--junit` has named a file. `details` follow the reason of a failure. */
export function writeFuzzJunit(path: string | undefined, name: string, result: Result, details: string, io: Io): void {
  if (path === undefined) return
  const outcome = result.verdict === 'pass' ? 'passed' : 'failed'
  const cases: readonly Case[] = [
    { name: 'no seed breaks anything', outcome, seconds: 0, message: `${explainVerdict(result)}\n${details}` },
  ]
  const problem = writeFile(path, junitXml([{ kind: 'cases', name: `fuzz ${name}`, cases, result }]), 'replace', io)
  if (problem !== null) io.stderr.write(`${problem}\n`)
}
