/** Loads a file of `run`. All files are loaded before the first one runs, so that their order changes no result. */

import type { Finding } from '@fourtwelve/checker'
import type { ReadText, Scenario } from '@fourtwelve/scenario'
import { loadRun } from '../../inputs/load-run.ts'
import type { RunOptions } from '../../inputs/run-options.ts'

export interface ValidFile {
  readonly file: string
  readonly scenario: Scenario
  /** The findings are the warnings and notes about the file. */
  readonly findings: readonly Finding[]
}

export type LoadedFile = ValidFile | { readonly file: string; readonly problem: string }

export function loadFile(file: string, options: RunOptions, readText: ReadText): LoadedFile {
  const findings: Finding[] = []
  const loaded = loadRun(file, options, readText, (_, finding) => void findings.push(finding))
  if ('problems' in loaded) return { file, problem: loaded.problems.join('\n') }
  if (options.live === true && loaded.scenario.runtime === 'simulation')
    return { file, problem: `${file}: the scenario has \`runtime: simulation\`: remove --live` }
  return { file, scenario: loaded.scenario, findings }
}
