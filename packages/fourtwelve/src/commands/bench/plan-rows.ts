/** Turns a file and the flags of `bench` into one scenario for each row. */

import { isBaseline, tryMitigation } from '@fourtwelve/comparison'
import type { LagPlan } from '@fourtwelve/runtime-contract'
import { convertFlag, type ReadText, type Scenario, type Setting, type Warn } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { listFindings, type Finding } from '@fourtwelve/checker'
import { pickFlags, recordSource, type Source, type SourceFlags } from '../../baselines/source.ts'
import { loadRun } from '../../inputs/load-run.ts'
import { addMitigation, listMitigationFindings, readMitigation } from '../../inputs/mitigation-option.ts'
import { checkGiven } from '../../inputs/workload.ts'
import type { Io } from '../../terminal/io.ts'
import type { BenchFlags } from './outcome.ts'
import { rememberFiles, type RunSource } from '../../inputs/repeated-file.ts'

export const DEFAULT_ROWS: readonly string[] = ['none', 'go', 'fast-retry', 'new-token-forwarding', 'batch']

export interface PlannedRow {
  readonly name: string
  readonly scenario: Scenario
  /** The source loads the row's scenario again, for the simulations that `--check` needs. */
  readonly source: RunSource
  readonly flags: SourceFlags
}

export interface Plan {
  /** This scenario has the flags applied, with the first number of standbys and the first lag, but no mitigation. */
  readonly scenario: Scenario
  readonly rows: readonly PlannedRow[]
  readonly notApplicable: Readonly<Record<string, string>>
  readonly findings: readonly Finding[]
  readonly source: Source
  /** `readText` returns the same text whenever it reads a path. */
  readonly readText: ReadText
}

export const listLagModels = (plan: LagPlan): readonly LagPlan['default'][] => [
  plan.default,
  ...plan.links.map(({ lag }) => lag),
]

/** Returns the settings of `--set`, followed by those that `--standbys` and `--rate` stand for. */
export const listSettings = ({ set = [], rate }: BenchFlags, standbys: number | undefined): readonly Setting[] => [
  ...set,
  ...convertFlag('standbys', standbys),
  ...(rate === undefined ? [] : convertFlag('rate', `${rate}/s`, `--rate ${rate}`)),
]

function loadJobs(file: string, flags: Parameters<typeof loadRun>[1], readText: ReadText, warn: Warn): Scenario {
  const loaded = loadRun(file, { ...flags, acceptsOnlyInvariants: false }, readText, warn)
  if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
  const { scenario } = loaded
  if (scenario.clients.length === 0)
    throw new UserError(`${file} has no \`clients\`, and bench times only their jobs: add some, or omit the file`)
  if (scenario.runtime === 'simulation')
    throw new UserError(
      `${file} has \`runtime: simulation\`, but bench runs live: add --set runtime=any, or use compare`,
    )
  checkGiven(scenario)
  return scenario
}

export function planRows(file: string, flags: BenchFlags, io: Io): Plan {
  const { standbys = [undefined], lags = [undefined], mitigation = DEFAULT_ROWS.map(readMitigation) } = flags
  const readText = rememberFiles(io.readText)
  const { source, traces } = recordSource(file, flags.set ?? [], readText)
  const findings: Finding[] = []
  const rows: PlannedRow[] = []
  const notApplicable: Record<string, string> = {}
  const [first] = standbys.flatMap((size) =>
    lags.map((ms) => {
      const set = [...listSettings(flags, size), ...convertFlag('lag', ms === undefined ? ms : `${ms}ms`, '--lags')]
      const scenario = loadJobs(file, { ...flags, set, traces }, readText, (_, finding) => findings.push(finding))
      for (const one of mitigation) {
        const changed = tryMitigation(one, scenario)
        if ('reason' in changed) {
          notApplicable[one.name] = changed.reason
          continue
        }
        const options = { set, ...(!isBaseline(one) && { mitigation: one.name }) }
        rows.push({
          name: one.name,
          scenario: changed,
          flags: pickFlags({ ...options, seed: flags.seed }),
          source: { file, options, readText, mitigate: (varied) => addMitigation(one, varied) },
        })
        if (!isBaseline(one)) findings.push(...listMitigationFindings(one, scenario))
      }
      return scenario
    }),
  )
  if (first === undefined) throw new Error('commander refuses an empty list')
  const reasons = Object.entries(notApplicable).map(([name, reason]) => `${name} does not apply: ${reason}.`)
  if (rows.length === 0 && flags.check !== true) throw new UserError(`${file}: ${reasons.join(' ')}`)
  const severity = flags.mitigation === undefined ? 'note' : 'inconclusive'
  return {
    scenario: first,
    rows,
    source,
    readText,
    notApplicable,
    findings: [...findings, ...listFindings('not-applied', severity, reasons)],
  }
}
