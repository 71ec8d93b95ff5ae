/** Turns a file and the flags of `bench` into one scenario for each row. */

import { describeOver } from '@fourtwelve/benchmark'
import { isBaseline, tryMitigation } from '@fourtwelve/comparison'
import type { LagPlan } from '@fourtwelve/runtime-contract'
import {
  AS_WRITTEN,
  hasOwnRetries,
  convertFlag,
  type ReadText,
  type Scenario,
  type Setting,
  type Warn,
} from '@fourtwelve/scenario'
import { shellQuote, UserError } from '@fourtwelve/text'
import { isDeepStrictEqual } from 'node:util'
import { listFindings, type Finding } from '@fourtwelve/checker'
import { pickFlags, recordSource, type Source, type SourceFlags } from '../../baselines/source.ts'
import { loadRun } from '../../inputs/load-run.ts'
import { addMitigation, listMitigationFindings, readMitigation } from '../../inputs/mitigation-option.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { checkGiven } from '../../inputs/workload.ts'
import type { Io } from '../../terminal/io.ts'
import type { BenchFlags } from './outcome.ts'
import { listPoints, type Point } from './over-points.ts'
import { rememberFiles, type RunSource } from '../../inputs/repeated-file.ts'

export const DEFAULT_ROWS: readonly string[] = ['none', 'go', 'fast-retry', 'new-token-forwarding', 'batch']

export interface PlannedRow extends Pick<Point, 'over'> {
  readonly name: string
  /** The name to show to people, if it differs from `name`. */
  readonly title?: string
  readonly scenario: Scenario
  /** The source loads the row's scenario again, for the simulations that `--check` needs. */
  readonly source: RunSource
  readonly flags: SourceFlags
}

export interface Plan {
  /**
   * The file's scenario without a mitigation. A flag with several values, such as `--lags`, is applied with its first.
   */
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
  if ('problems' in loaded) {
    const read = readScenario(file, readText)
    throw new UserError(
      'text' in read && read.text.startsWith('#!')
        ? `${file} is a script. To time it, put it last, after --: fourtwelve bench -- ${shellQuote(file)}`
        : loaded.problems.join('\n'),
    )
  }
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

/** Warns of each row that repeats an earlier one, because a mitigation or a flag replaces the value of `--over`. */
const listIdleValues = (rows: readonly PlannedRow[]): readonly string[] =>
  rows.flatMap(({ name, title = name, scenario, over }) => {
    const same = over && rows.find((row) => row.name === name && isDeepStrictEqual(row.scenario, scenario))
    return same === undefined || isDeepStrictEqual(same.over, over)
      ? []
      : `${title} runs the same jobs${describeOver(same)} as${describeOver({ over })}.`
  })

export function planRows(file: string, flags: BenchFlags, io: Io): Plan {
  // By default, `--check` judges only the file as it is. The other rows could fail a good file with a client that the
  // user does not have.
  const defaults = flags.check === true ? ['none'] : DEFAULT_ROWS
  const { standbys = [undefined], lags = [undefined], mitigation = defaults.map(readMitigation) } = flags
  const points = listPoints(flags)
  const readText = rememberFiles(io.readText)
  const { source, traces } = recordSource(file, [...(flags.set ?? []), ...points.flatMap(({ set }) => set)], readText)
  const findings: Finding[] = []
  const rows: PlannedRow[] = []
  const skipped: (Pick<PlannedRow, 'name' | 'over'> & { readonly reason: string })[] = []
  const planPoint = (set: readonly Setting[], { over }: Point): Scenario => {
    const scenario = loadJobs(file, { ...flags, set, traces }, readText, (_, finding) => findings.push(finding))
    for (const one of mitigation) {
      const changed = tryMitigation(one, scenario)
      if ('reason' in changed) {
        skipped.push({ name: one.name, over, reason: changed.reason })
        continue
      }
      const options = { set, ...(!isBaseline(one) && { mitigation: one.name }) }
      rows.push({
        name: one.name,
        ...(isBaseline(one) && changed.clients.some(hasOwnRetries) && { title: AS_WRITTEN }),
        over,
        scenario: changed,
        flags: pickFlags({ ...options, seed: flags.seed }),
        source: { file, options, readText, mitigate: (varied) => addMitigation(one, varied) },
      })
      if (!isBaseline(one)) findings.push(...listMitigationFindings(one, scenario))
    }
    return scenario
  }
  const [first] = standbys.flatMap((size) =>
    lags.flatMap((ms) => {
      const set = [...listSettings(flags, size), ...convertFlag('lag', ms === undefined ? ms : `${ms}ms`, '--lags')]
      return points.map((point) => planPoint([...set, ...point.set], point))
    }),
  )
  if (first === undefined) throw new Error('commander refuses an empty list')
  const describeSkipped = ({ name, over, reason }: (typeof skipped)[number]): string =>
    `${name} does not apply${rows.some((row) => row.name === name) ? describeOver({ over }) : ''}: ${reason}.`
  const reasons = [...new Set(skipped.map(describeSkipped))]
  if (rows.length === 0 && flags.check !== true) throw new UserError(`${file}: ${reasons.join(' ')}`)
  const severity = flags.mitigation === undefined ? 'note' : 'inconclusive'
  return {
    scenario: first,
    rows,
    source,
    readText,
    notApplicable: Object.fromEntries(skipped.map(({ name, reason }) => [name, reason])),
    findings: [
      ...findings,
      ...listFindings('not-applied', severity, reasons),
      ...listFindings('mitigation-without-effect', 'warning', listIdleValues(rows)),
    ],
  }
}
