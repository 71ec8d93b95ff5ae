/** Writes the JUnit report of a search. */

import { explainVerdict, junitXml, type Case } from '@fourtwelve/report'
import { type Result } from '@fourtwelve/checker'
import type { Io } from '../terminal/io.ts'

/** Writes a search as one test case, if `--junit` has named a file. `details` follow the reason of a failure. */
export function writeFuzzJunit(path: string | undefined, name: string, result: Result, details: string, io: Io): void {
  if (path === undefined) return
  const outcome = result.verdict === 'pass' ? 'passed' : 'failed'
  const cases: readonly Case[] = [
    { name: 'no seed breaks anything', outcome, seconds: 0, message: `${explainVerdict(result)}\n${details}` },
  ]
  io.results.write(path, junitXml([{ kind: 'cases', name: `fuzz ${name}`, cases, result }]))
}
