/** Loads a scenario file for `run`, with or without `--against`. */

import { applyStatedSituation, findLinksWithoutLag, findProgramWarnings, type ReadText } from '@fourtwelve/scenario'
import { loadScenario } from './load-scenario.ts'
import type { RunOptions } from './run-options.ts'

export function loadRun(
  file: string,
  { set, seed, lag }: Pick<RunOptions, 'set' | 'seed' | 'lag'>,
  readText: ReadText,
  warn?: (warning: string) => void,
): ReturnType<typeof loadScenario> {
  const loaded = loadScenario(file, {
    set,
    seed: seed ?? null,
    readText,
    warn,
    hasLagFlag: lag !== undefined,
    findWarnings: [findProgramWarnings, findLinksWithoutLag],
  })
  if ('scenario' in loaded) return { scenario: applyStatedSituation(loaded.scenario) }
  if (lag === undefined) return loaded
  return { problems: loaded.problems.map((text) => text.replace(/^--set lag=(.*?): lag\S*: /, '--lag $1: ')) }
}
