/** Decides what a scenario file means. `run`, `fuzz`, `compare` and `sweep` all simulate the result. */

import type { Scenario } from '../model/scenario.ts'
import { fitToCores } from '../model/service-times.ts'
import { applySituation, applyStatedSituation } from '../model/situation.ts'
import { modelClaimsOfJobs } from './claims-of-jobs.ts'
import { fitToVersion } from './fit-to-version.ts'

interface InterpretOptions {
  /** A comparison guesses each client's program even if the file names none, because its advice depends on that. */
  readonly guessesPrograms?: boolean
}

/** Applies the keys that describe the user's system to the simulated servers, clients and steps. */
export function interpretScenario(written: Scenario, { guessesPrograms = false }: InterpretOptions = {}): Scenario {
  const withPrograms = guessesPrograms ? applySituation(written) : applyStatedSituation(written)
  // The version is applied after the programs, because a program's preset may need a feature that the version lacks.
  return fitToVersion(fitToCores(modelClaimsOfJobs(withPrograms)))
}
