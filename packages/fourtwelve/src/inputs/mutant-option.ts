/** `--mutant NAME`. Imports nothing that a mutant may replace, so that it can be loaded first. */

import { findMutant, loadMutant, requireMutant, type Mutant } from '@fourtwelve/mutants/loader'
import { UserError } from '@fourtwelve/text'

/** Finds a mutant by its name or its M-number. Throws UserError if there is none. */
export function readMutant(nameOrNumber: string): Mutant {
  const found = findMutant(nameOrNumber)
  if ('error' in found) throw new UserError(found.error)
  return found
}

/** Loads a mutant into this thread, in which `run` simulates. Call this before the simulation is imported. */
export const loadRequestedMutant = (nameOrNumber: string): void => loadMutant(readMutant(nameOrNumber).name)

/** Throws if the simulation runs without the mutant that was requested. */
export const requireRequestedMutant = (nameOrNumber: string): void => requireMutant(readMutant(nameOrNumber).name)
