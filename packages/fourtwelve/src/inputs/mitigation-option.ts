/** Reads the `--mitigation` of `run` and `fuzz`, which takes the names that `compare` prints. */

import { listParts, parseMitigation, tryMitigation, type Mitigation } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'

export function readMitigation(name: string): Mitigation {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new UserError(`--mitigation: ${parsed.error}`)
  return parsed
}

/**
 * Returns the scenario with the mitigation applied. Throws UserError if the mitigation does not fully apply, for
 * example if it changes clients and the scenario has none.
 */
export function addMitigation(mitigation: Mitigation, scenario: Scenario): Scenario {
  const needsClients = listParts(mitigation).some((part) => part !== 'servers')
  const changed =
    needsClients && scenario.clients.length === 0
      ? { reason: 'it changes the jobs of `clients`, and the file has only steps' }
      : tryMitigation(mitigation, scenario)
  if ('reason' in changed) throw new UserError(`--mitigation ${mitigation.name} does not apply: ${changed.reason}`)
  return changed
}
