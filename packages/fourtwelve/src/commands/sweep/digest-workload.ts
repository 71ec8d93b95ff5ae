/** Identifies the workload of a sweep, regardless of how this release sizes and simulates it. */

import { readScenarioValue, type ReadText, type Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { listFlags, type WorkloadOptions } from '../../inputs/workload.ts'
import { digestOf, digestScenario } from '../../shards/digest.ts'

const SALT = 'sweep'

/** `written` is the parsed file `name`. It is null for a built-in workload, which the command alone determines. */
export function digestWorkload(
  name: string,
  written: Scenario | null,
  options: WorkloadOptions,
  readText: ReadText,
): string {
  if (written === null) return digestOf({ name }, SALT)
  const read = readScenario(name, readText)
  if ('error' in read) throw new UserError(`${name}: ${read.error}`)
  return digestScenario(readScenarioValue(read.text, [...(options.set ?? []), ...listFlags(options)]), written, SALT)
}
