/** Loads the code of mitigations only if `--mitigation` names one, because most runs do not need that code. */

import type { Scenario } from '@fourtwelve/scenario'

/** Applies `--mitigation`, and throws UserError if it does not fit the scenario. */
export type Mitigate = (scenario: Scenario) => Scenario

export async function loadMitigation(name: string | undefined): Promise<Mitigate> {
  if (name === undefined) return (scenario) => scenario
  const { addMitigation, readMitigation } = await import('./mitigation-option.ts')
  const mitigation = readMitigation(name)
  return (scenario) => addMitigation(mitigation, scenario)
}
