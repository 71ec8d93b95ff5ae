/** Loads the code of mitigations only if `--mitigation` names one, because most runs do not need that code. */

import type { Scenario } from '@fourtwelve/scenario'
import type { Finding } from '@fourtwelve/checker'

/**
 * Applies `--mitigation`, and throws UserError if it does not fit the scenario. `findings` gets one for each client
 * that the mitigation cannot affect.
 */
export type Mitigate = (scenario: Scenario, findings?: Finding[]) => Scenario

export async function loadMitigation(name: string | undefined): Promise<Mitigate> {
  if (name === undefined) return (scenario) => scenario
  const { addMitigation, listMitigationFindings, readMitigation } = await import('./mitigation-option.ts')
  const mitigation = readMitigation(name)
  return (scenario, findings) => {
    const changed = addMitigation(mitigation, scenario)
    findings?.push(...listMitigationFindings(mitigation, scenario))
    return changed
  }
}
