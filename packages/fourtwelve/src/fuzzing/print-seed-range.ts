/** Prints the result of a range of seeds, for `fuzz` and `merge`. */

import { exitCodeOf, type ExitCode } from '../terminal/exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { textStyle } from '../terminal/output.ts'
import { writeFuzzJunit } from './result-files.ts'
import { writeFinding } from './finding-file.ts'
import type { SeedRangeJson } from './seed-range-json.ts'
import { describeFinding, seedRangeText } from './text.ts'
import { judgeRandomScenarios } from './judge-search.ts'

export interface SeedRangePrintOptions {
  /** Directory for the scenario of a violation. */
  readonly out: string
  readonly json?: true
  readonly junit?: string
}

export function printSeedRange(range: SeedRangeJson, { json, junit, out }: SeedRangePrintOptions, io: Io): ExitCode {
  const { finding, mutant } = range
  const written = finding === null ? null : { ...finding, ...writeFinding(finding, mutant, out, io) }
  const result = judgeRandomScenarios(finding, range.scenarios)
  writeFuzzJunit(junit, 'random scenarios', result, describeFinding(written), io)
  io.stdout.write(
    json === true
      ? `${JSON.stringify({ ...range, ...result })}\n`
      : seedRangeText(range, written, textStyle(io.stdout, io.env)),
  )
  return exitCodeOf(result.verdict)
}
