/** Turns a file and the flags of `bench` into one scenario for each row. */

import { isBaseline, tryMitigation } from '@fourtwelve/comparison'
import { milliseconds } from '@fourtwelve/protocol'
import { constantLag, type LagPlan } from '@fourtwelve/runtime-contract'
import {
  convertFlag,
  findHighestTried,
  type Scenario,
  type Setting,
  type Threshold,
  type Unmet,
} from '@fourtwelve/scenario'
import { joinWords, UserError } from '@fourtwelve/text'
import { isDeepStrictEqual } from 'node:util'
import { loadRun } from '../../inputs/load-run.ts'
import { listMitigationWarnings, readMitigation } from '../../inputs/mitigation-option.ts'
import { checkGiven } from '../../inputs/workload.ts'
import type { Io } from '../../terminal/io.ts'
import type { BenchFlags } from './outcome.ts'

export const DEFAULT_ROWS: readonly string[] = ['none', 'go', 'fast-retry', 'new-token-forwarding', 'batch']

export interface PlannedRow {
  readonly name: string
  readonly scenario: Scenario
}

export interface Plan {
  /** This scenario has the flags applied, with the first number of standbys, but no lag or mitigation. */
  readonly scenario: Scenario
  readonly rows: readonly PlannedRow[]
  readonly notApplicable: Readonly<Record<string, string>>
  readonly warnings: readonly string[]
  /** `unmet` has the conditions of the file that some row lacks. */
  readonly unmet: readonly Unmet[]
}

const lagAllLinks = (ms: number): LagPlan => ({ default: constantLag(milliseconds(ms)), links: [] })

export const listLagModels = (plan: LagPlan): readonly LagPlan['default'][] => [
  plan.default,
  ...plan.links.map(({ lag }) => lag),
]

const hasSpikes = (lag: LagPlan['default']): boolean => lag.kind === 'sampled' && lag.spikes !== null

/** Lists the keys under `lag` that state more than the constant lags of `--lags`, which go up to `highestMs`. */
function listDroppedKeys(scenarios: readonly Scenario[], highestMs: number): readonly string[] {
  const links = scenarios.flatMap(({ lag }) => lag.links)
  return [
    ...(scenarios.flatMap(({ lag }) => listLagModels(lag)).some(hasSpikes) ? ['spikes'] : []),
    ...(links.some(({ lag }) => findHighestTried(lag) > milliseconds(highestMs)) ? ['links'] : []),
  ]
}

export const listThresholds = ({ expect }: Scenario): readonly Threshold[] => expect.liveThresholds ?? expect.thresholds

/** Returns the settings of `--set`, followed by those that `--standbys` and `--rate` stand for. */
export const listSettings = ({ set = [], rate }: BenchFlags, standbys: number | undefined): readonly Setting[] => [
  ...set,
  ...convertFlag('standbys', standbys),
  ...(rate === undefined ? [] : convertFlag('rate', `${rate}/s`, `--rate ${rate}`)),
]

function loadJobs(
  file: string,
  flags: BenchFlags,
  standbys: number | undefined,
  io: Io,
  warn: (warning: string) => void,
): Scenario {
  const set = listSettings(flags, standbys)
  const changes = ({ lag }: Scenario): boolean => !isDeepStrictEqual(flags.lags?.map(lagAllLinks) ?? [lag], [lag])
  const loaded = loadRun(file, { ...flags, set }, io.readText, warn, [{ flag: '--lags', path: ['lag'], changes }])
  if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
  const { scenario } = loaded
  if (scenario.clients.length === 0)
    throw new UserError(`${file} has no \`clients\`, and bench times only their jobs: add some, or omit the file`)
  if (scenario.runtime === 'simulation')
    throw new UserError(
      `${file} has \`runtime: simulation\`, but bench runs live: add --set runtime=any, or use compare`,
    )
  if (flags.check === true && listThresholds(scenario).length === 0)
    throw new UserError(
      `${file} has no thresholds for --check: add some, as in\n  expect: { thresholds: { wrong_jobs: [count==0] } }`,
    )
  checkGiven(scenario)
  return scenario
}

export function planRows(file: string, flags: BenchFlags, io: Io): Plan {
  const { standbys: [fewest, ...more] = [], lags, mitigation = DEFAULT_ROWS.map(readMitigation) } = flags
  const ofFile = new Set<string>()
  const load = (standbys?: number): Scenario => loadJobs(file, flags, standbys, io, (warning) => ofFile.add(warning))
  const sizes = [load(fewest), ...more.map(load)] as const
  for (const warning of ofFile) io.stderr.write(`${warning}\n`)
  const rows: PlannedRow[] = []
  const notApplicable: Record<string, string> = {}
  const warnings: string[] = []
  const dropped = lags === undefined ? [] : listDroppedKeys(sizes, Math.max(...lags))
  const unmet = dropped.map((key): Unmet => ({ kind: 'setting', name: `lag.${key}`, occurred: false }))
  if (dropped.length > 0)
    warnings.push(`--lags replaces the file's whole \`lag\`, so its ${joinWords(dropped)} are not applied.`)
  for (const scenario of sizes.flatMap((size) => lags?.map((ms) => ({ ...size, lag: lagAllLinks(ms) })) ?? size))
    for (const one of mitigation) {
      const changed = tryMitigation(one, scenario)
      if ('reason' in changed) {
        notApplicable[one.name] = changed.reason
        warnings.push(`${one.name} does not apply: ${changed.reason}`)
      } else {
        rows.push({ name: one.name, scenario: changed })
        if (!isBaseline(one)) warnings.push(...listMitigationWarnings(one, scenario))
      }
    }
  if (rows.length === 0 && flags.check !== true) throw new UserError(`${file}: ${[...new Set(warnings)].join('; ')}`)
  return { scenario: sizes[0], rows, notApplicable, warnings, unmet }
}
