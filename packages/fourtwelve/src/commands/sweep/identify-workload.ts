/** Identifies the workload of a sweep, regardless of how this release sizes and simulates it. */

import { readScenarioValue, type ReadText, type Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { listFlags, type WorkloadOptions } from '../../inputs/workload.ts'
import { identifyScenario } from '../../shards/digest.ts'

export const SWEEP_SALT = 'sweep'

/**
 * Returns the value for the digest of a sweep. `written` is the parsed file `name`. It is null for a built-in workload,
 * which the command alone determines.
 */
export function identifyWorkload(
  name: string,
  written: Scenario | null,
  options: WorkloadOptions,
  readText: ReadText,
): object {
  if (written === null) return { name }
  const read = readScenario(name, readText)
  if ('error' in read) throw new UserError(`${name}: ${read.error}`)
  return identifyScenario(readScenarioValue(read.text, [...(options.set ?? []), ...listFlags(options)]), written)
}
