/** Turns a file and the flags of `bench` into one scenario for each row. */

import { isBaseline, tryMitigation } from '@fourtwelve/comparison'
import { milliseconds } from '@fourtwelve/protocol'
import { constantLag, type LagPlan } from '@fourtwelve/runtime-contract'
import { convertFlag, type Scenario, type Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { loadRun } from '../../inputs/load-run.ts'
import { listMitigationWarnings, readMitigation } from '../../inputs/mitigation-option.ts'
import { warnOfOverride } from '../../inputs/overridden-settings.ts'
import { checkGiven } from '../../inputs/workload.ts'
import type { Io } from '../../terminal/io.ts'
import type { BenchFlags } from './outcome.ts'

export const DEFAULT_ROWS: readonly string[] = ['none', 'go', 'fast-retry', 'new-token-forwarding', 'batch']

interface PlannedRow {
  readonly name: string
  readonly scenario: Scenario
}

interface Plan {
  /** This scenario has the flags applied, except for the lags and the mitigations. */
  readonly scenario: Scenario
  readonly set: readonly Setting[]
  readonly rows: readonly PlannedRow[]
  readonly notApplicable: Readonly<Record<string, string>>
  readonly warnings: readonly string[]
}

const lagAllLinks = (ms: number): LagPlan => ({ default: constantLag(milliseconds(ms)), links: [] })

const hasSpikes = (lag: LagPlan['default']): boolean => lag.kind === 'sampled' && lag.spikes !== null

export function planRows(file: string, flags: BenchFlags, io: Io): Plan {
  const { standbys, rate, lags, mitigation = DEFAULT_ROWS.map(readMitigation) } = flags
  const set = [...(flags.set ?? []), ...convertFlag('standbys', standbys)]
  if (rate !== undefined) set.push(...convertFlag('rate', `${rate}/s`, `--rate ${rate}`))
  const warn = (warning: string): void => io.stderr.write(`${warning}\n`)
  const loaded = loadRun(file, { set }, io.readText, warn)
  if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
  const { scenario } = loaded
  if (scenario.clients.length === 0)
    throw new UserError(`${file} has no \`clients\`, and bench times only their jobs: add some, or omit the file`)
  if (scenario.runtime === 'simulation')
    throw new UserError(
      `${file} has \`runtime: simulation\`, but bench runs live: add --set runtime=any, or use compare`,
    )
  checkGiven(scenario)
  if (lags !== undefined)
    warnOfOverride({ flag: '--lags', key: 'lag', before: [scenario.lag], after: lags.map(lagAllLinks) }, set, warn)
  const rows: PlannedRow[] = []
  const notApplicable: Record<string, string> = {}
  const warnings: string[] = []
  if (lags !== undefined && [scenario.lag.default, ...scenario.lag.links.map(({ lag }) => lag)].some(hasSpikes))
    warnings.push("--lags replaces the file's whole `lag`, so its spikes are not applied.")
  for (const lag of lags?.map(lagAllLinks) ?? [scenario.lag])
    for (const one of mitigation) {
      const changed = tryMitigation(one, { ...scenario, lag })
      if ('reason' in changed) {
        notApplicable[one.name] = changed.reason
        warnings.push(`${one.name} does not apply: ${changed.reason}`)
      } else {
        rows.push({ name: one.name, scenario: changed })
        if (!isBaseline(one)) warnings.push(...listMitigationWarnings(one, scenario))
      }
    }
  if (rows.length === 0) throw new UserError(`${file}: ${[...new Set(warnings)].join('; ')}`)
  return { scenario, set, rows, notApplicable, warnings }
}
