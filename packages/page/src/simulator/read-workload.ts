/** Reads the workload of a task, and prepares it as `compare` does. */

import { prepareWorkload, WORKLOADS, type Workload } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'
import { formatProblem, parseScenario, type Scenario, type Setting } from '@fourtwelve/scenario'
import { withLag } from '../lag/with-lag.ts'

export interface WorkloadSource {
  /**
   * The text of a file, the name of a built-in workload, a parsed file, or a workload that is played as it is. Null
   * stands for the usual CI job.
   */
  readonly scenario: string | { readonly written: Scenario } | Workload | null
  /** They apply to a text and to a built-in workload. */
  readonly settings?: readonly Setting[]
  /** It applies like a setting. */
  readonly dialect?: DialectName | undefined
  /** The median lag in milliseconds: a distribution is scaled. Absent: as in the scenario. */
  readonly lag?: number | undefined
}

export function readWorkload({
  scenario,
  settings: given = [],
  dialect,
  lag,
}: WorkloadSource): ReturnType<typeof prepareWorkload> {
  const settings: readonly Setting[] = dialect === undefined ? given : [...given, ['dialect', dialect]]
  const source = scenario ?? 'job'
  if (typeof source !== 'string')
    return 'written' in source ? prepareWorkload(withLag(source.written, lag), []) : { scenario: withLag(source, lag) }
  const [, builtIn] = Object.entries(WORKLOADS).find(([name]) => name === source) ?? []
  const parsed = parseScenario(builtIn?.text ?? source, { file: 'scenario', set: settings })
  if ('problems' in parsed) return { problems: parsed.problems.map(formatProblem) }
  const written = withLag(parsed.scenario, lag)
  return prepareWorkload(builtIn === undefined ? written : { ...written, isBuiltIn: true }, settings)
}
