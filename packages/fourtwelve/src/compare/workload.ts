/** The workload of `compare` and `sweep`: a scenario file, or a built-in one. */

import { builtInWorkload, type WorkloadName } from '@fourtwelve/comparison'
import type { Scenario, Setting } from '@fourtwelve/scenario'
import { UserError } from '../exit-codes.ts'
import { loadScenario } from '../run/load-scenario.ts'
import type { Io } from '../terminal/io.ts'

export interface WorkloadOptions {
  /** Not with a file. */
  readonly flow?: WorkloadName
  readonly lag?: string
  readonly standbys?: string
  readonly rate?: string
  readonly seed?: number
  readonly set?: readonly Setting[]
}

const DEFAULT_FLOW: WorkloadName = 'job'

export interface Workload {
  readonly name: string
  readonly scenario: Scenario
}

/** Throws UserError. Flags override the file. */
export function loadWorkload(file: string | undefined, options: WorkloadOptions, readText: Io['readText']): Workload {
  const { flow, lag, standbys, rate, seed = null, set = [] } = options
  const flags: readonly (readonly [string, string | undefined])[] = [
    ['standbys', standbys],
    ['lag', lag],
    ['rate', rate],
  ]
  const settings = [
    ...set,
    ...flags.flatMap(([name, value]): readonly Setting[] => (value === undefined ? [] : [[name, value]])),
  ]
  if (file === undefined) return builtIn(flow ?? DEFAULT_FLOW, settings, seed)
  if (flow !== undefined) throw new UserError('--flow selects a built-in workload: remove it, or the file')
  const loaded = loadScenario(file, { set: settings, seed, readText })
  if ('problems' in loaded) throw new UserError(loaded.problems.map(nameFlag).join('\n'))
  if (loaded.scenario.clients.length === 0)
    throw new UserError(
      `${file} has no \`clients\`: only their jobs are compared. Add some, or omit the file for the usual job`,
    )
  return { name: file, scenario: { ...loaded.scenario, crypto: 'fake' } }
}

/** The user wrote `--lag 5`, not `--set lag=5`. */
const nameFlag = (problem: string): string =>
  problem.replace(
    /^--set (lag|standbys|rate)=(.*?): (lag|topology\.standbys|clients\.\d+\.arrival\.rate): /,
    '--$1 $2: ',
  )

function builtIn(flow: WorkloadName, settings: readonly Setting[], seed: number | null): Workload {
  const read = builtInWorkload(flow, settings)
  if ('problems' in read) throw new UserError(read.problems.map(nameFlag).join('\n'))
  const { scenario } = read
  return { name: flow, scenario: seed === null ? scenario : { ...scenario, seed } }
}
