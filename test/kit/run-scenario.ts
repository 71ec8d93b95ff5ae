/** Runs a scenario file in simulation, as `fourtwelve run` does, for tests that demand its whole verdict. */

import { readFileSync } from 'node:fs'
import type { HistoryRecord } from '@fourtwelve/protocol'
import type { RunReport } from '@fourtwelve/verdict'
import { interpretScenario, type Setting } from '@fourtwelve/scenario'
import { loadScenario, realCryptoFor, simulateScenario } from 'fourtwelve/commands'

export interface RunScenarioOptions {
  /** Replaces the file's seed. */
  readonly seed?: number
  /** Replaces values of the file, as `--set` does. */
  readonly set?: readonly Setting[]
  readonly observe?: (record: HistoryRecord) => void
}

/** Throws if the file is invalid or the simulation stops. */
export async function runScenario(path: string, options: RunScenarioOptions = {}): Promise<RunReport> {
  const { seed = null, set = [], observe = () => undefined } = options
  const loaded = loadScenario(path, { set, seed, readText: (file) => ({ text: readFileSync(file, 'utf8') }) })
  if ('problems' in loaded) throw new Error(loaded.problems.join('\n'))
  return simulateScenario(interpretScenario(loaded.scenario), {
    observe,
    realCrypto: await realCryptoFor(loaded.scenario),
  })
}

/** The verdict and, unless it is `pass`, a line for each cause. */
export function explainVerdict({ run, evaluation, result }: RunReport): readonly string[] {
  const { invariants, thresholds, mustHappen } = evaluation
  return [
    result.verdict,
    ...result.findings.flatMap(({ severity, text }) => (['note', 'warning'].includes(severity) ? [] : text)),
    ...run.steps.flatMap(({ step, failures }) => failures.map((failure) => `step ${step}: ${failure}`)),
    ...invariants.flatMap(({ name, counterexample }) =>
      counterexample === undefined ? [] : [`${name}: ${counterexample.explanation}`],
    ),
    ...[...thresholds, ...mustHappen]
      .filter(({ holds }) => !holds)
      .map(({ text, value }) => `expected ${text}, found ${value}`),
  ]
}
