/** Reads the workload of a task, and prepares it as `compare` does. */

import {
  getStatedLag,
  prepareWorkload,
  WORKLOADS,
  writeWorkload,
  type Workload,
  type WorkloadName,
} from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'
import { formatProblem, parseScenario, type Scenario, type Setting } from '@fourtwelve/scenario'
import { getHandleLag } from '../lag/handle-lag.ts'
import { withLag } from '../lag/with-lag.ts'

export interface WorkloadSource {
  /**
   * The text of a file, the name of a built-in workload, a parsed file, or a workload that needs no preparation. Null
   * stands for the default workload, `job`.
   */
  readonly scenario: string | { readonly written: Scenario } | Workload | null
  /** Overrides, as with `--set`. They apply only to a file's text and to a built-in workload. */
  readonly settings?: readonly Setting[]
  /** The dialect is applied as one more item of `settings`. */
  readonly dialect?: DialectName | undefined
  /** The median lag in milliseconds, to which a distribution is scaled. The default is the scenario's own lag. */
  readonly lag?: number | undefined
}

const isBuiltIn = (name: string): name is WorkloadName => Object.hasOwn(WORKLOADS, name)

export function readWorkload({
  scenario,
  settings: given = [],
  dialect,
  lag,
}: WorkloadSource): ReturnType<typeof prepareWorkload> & { readonly written?: Scenario } {
  const settings: readonly Setting[] = dialect === undefined ? given : [...given, ['dialect', dialect]]
  const source = scenario ?? 'job'
  // An unchanged lag is not scaled, since that would make `raft` a constant, and drop the stalls of a median of 0.
  const atLag = (workload: Workload): Workload =>
    withLag(workload, lag === getHandleLag(getStatedLag(workload)).time ? undefined : lag)
  const prepareFile = (written: Scenario, set: readonly Setting[]): ReturnType<typeof readWorkload> => ({
    ...prepareWorkload(written, set),
    written,
  })
  if (typeof source !== 'string')
    return 'written' in source ? prepareFile(atLag(source.written), []) : { scenario: atLag(source) }
  const builtIn = isBuiltIn(source) ? writeWorkload(source, settings) : undefined
  const parsed = parseScenario(builtIn ?? source, { file: 'scenario', set: settings })
  if ('problems' in parsed) return { problems: parsed.problems.map(formatProblem) }
  const written = atLag(parsed.scenario)
  return builtIn === undefined
    ? prepareFile(written, settings)
    : prepareWorkload({ ...written, isBuiltIn: true }, settings)
}
