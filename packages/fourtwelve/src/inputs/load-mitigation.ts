/** Loads the code of mitigations only if `--mitigation` names one, because most runs do not need that code. */

import type { Scenario } from '@fourtwelve/scenario'
import { textWidth, wrapText } from '@fourtwelve/text'
import type { Io } from '../terminal/io.ts'

/**
 * Applies `--mitigation`, and throws UserError if it does not fit the scenario. `warn` gets a warning for each client
 * that the mitigation cannot affect.
 */
export type Mitigate = (scenario: Scenario, warn?: (warning: string) => void) => Scenario

export async function loadMitigation(name: string | undefined): Promise<Mitigate> {
  if (name === undefined) return (scenario) => scenario
  const { addMitigation, listMitigationWarnings, readMitigation } = await import('./mitigation-option.ts')
  const mitigation = readMitigation(name)
  return (scenario, warn) => {
    const changed = addMitigation(mitigation, scenario)
    if (warn !== undefined) for (const warning of listMitigationWarnings(mitigation, scenario)) warn(warning)
    return changed
  }
}

/** Returns a function that prints a warning about a file to standard error, where it also shows with `--json`. */
export const createFileWarner =
  (file: string, { stderr }: Io) =>
  (warning: string): void => {
    const [text, ...flags] = warning.split('\n')
    stderr.write(`${[...wrapText(`${file}: warning: ${text}`, textWidth(stderr)), ...flags].join('\n')}\n`)
  }
