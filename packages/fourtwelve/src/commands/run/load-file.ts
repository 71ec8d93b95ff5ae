/** Loads a file of `run`. All files are loaded before the first one runs, so that their order changes no result. */

import { shellQuote, UserError } from '@fourtwelve/text'
import type { Finding } from '@fourtwelve/checker'
import type { ReadText, Scenario } from '@fourtwelve/scenario'
import { recordSource, type Source } from '../../baselines/source.ts'
import { loadRun } from '../../inputs/load-run.ts'
import type { RunOptions } from '../../inputs/run-options.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'

export interface ValidFile {
  readonly file: string
  readonly scenario: Scenario
  /** The warnings and notes from loading the file. */
  readonly findings: readonly Finding[]
  readonly source: Source
}

export type LoadedFile = ValidFile | { readonly file: string; readonly problem: string }

export function loadRunFile(file: string, options: RunOptions, readText: ReadText): LoadedFile {
  const findings: Finding[] = []
  const { source, traces } = recordSource(file, options.set, readText)
  const loaded = loadRun(file, { ...options, traces }, readText, (_, finding) => void findings.push(finding))
  if ('problems' in loaded) return { file, problem: loaded.problems.join('\n') }
  if (options.live === true && loaded.scenario.runtime === 'simulation')
    return { file, problem: `${file}: the scenario has \`runtime: simulation\`: remove --live` }
  return { file, scenario: loaded.scenario, findings, source }
}

/**
 * Throws UserError for a mistake such as `run a.yaml --json out.json`, in which the JSON file was meant as the output.
 * Such a file is recognized by being missing, empty or an earlier result.
 */
export function refuseJsonTarget(files: readonly string[], readText: ReadText): void {
  const file = (files.length > 1 ? files : []).find((one) => {
    if (!/\.(?:nd)?json$/i.test(one)) return false
    const read = readScenario(one, readText)
    return 'error' in read ? read.error.includes('no such file') : /^\s*$|"fingerprint"\s*:/.test(read.text)
  })
  if (file !== undefined)
    throw new UserError(
      `${file} is no scenario, and --json takes no file, because it prints to standard output: write \`--json > ${shellQuote(file)}\``,
    )
}
