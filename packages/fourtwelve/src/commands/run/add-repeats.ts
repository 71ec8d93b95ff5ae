/** Keeps a run that has not met all lags and faults of its file from passing by luck. */

import type { JsonObject } from '@fourtwelve/protocol'
import { findHarm, findRangeDoubt, isUnchecked, listUnrepeated, type RunReport } from '@fourtwelve/report'
import {
  assessRange,
  listUnmetConditions,
  writeLagSettings,
  type LagTrial,
  type Repeat,
  type Scenario,
  type Setting,
} from '@fourtwelve/scenario'
import { checkRange, tryConditions } from '@fourtwelve/scenario/simulated'

/** Describes a run of the same file. Unless `keepsLagFlag` is true, `set` replaces the flag `--lag`. */
export interface RunVariant {
  readonly set: readonly Setting[]
  readonly seed: number
  readonly keepsLagFlag: boolean
}

interface RepeatedFile {
  /** `set` has the settings of the first run. */
  readonly set: readonly Setting[]
  readonly readWritten: () => JsonObject
  readonly load: (variant: RunVariant) => Scenario | null
  readonly writeCommand: (variant: RunVariant) => string
}

/** Returns the report with the results of the repeats. Only a range under `lag` can change its verdict. */
export const addRepeats = (report: RunReport, file: RepeatedFile): RunReport =>
  addUnmetConditions(addRangeCheck(report, file), file)

function addRangeCheck(report: RunReport, { set, writeCommand }: RepeatedFile): RunReport {
  const { scenario, run, runtime, events, evaluation } = report
  const open = evaluation.verdict === 'pass' ? assessRange(scenario, run, runtime === 'live') : null
  // A run that is already unchecked needs no further doubt, but its thresholds can still fail.
  const findDoubt = isUnchecked(report) ? undefined : findRangeDoubt.bind(null, scenario)
  if (open === null || (findDoubt === undefined && open.unchecked.length === 0)) return report
  const checked = runtime === 'live' ? open : checkRange(scenario, events, open, findDoubt)
  const trial = (checked.failure ?? checked.doubt)?.trial
  const repro = trial === undefined ? null : writeCommand(createVariant(scenario, set, trial))
  const verdict = checked.failure === null ? evaluation.verdict : 'threshold-missed'
  return { ...report, evaluation: { ...evaluation, verdict }, range: { ...checked, repro } }
}

function addUnmetConditions(report: RunReport, file: RepeatedFile): RunReport {
  const { scenario, run, runtime, events, evaluation } = report
  const conditions = evaluation.verdict === 'pass' ? listUnmetConditions(scenario, run) : []
  if (conditions.length === 0) return report
  if (runtime === 'live') return { ...report, unmet: listUnrepeated(report) }
  if (isUnchecked(report)) return report
  const vary = ({ trial, settings }: Repeat): RunVariant => createVariant(scenario, file.set, trial, settings)
  const deps = {
    firstEvents: events,
    scenario,
    written: file.readWritten(),
    load: (repeat: Repeat) => file.load(vary(repeat)),
    findHarm: findHarm.bind(null, scenario),
  }
  const unmet = tryConditions(conditions, deps).map((tried) => ({
    ...tried,
    repro: tried.outcome === 'harm' ? file.writeCommand(vary(tried.repeat)) : null,
  }))
  return { ...report, unmet }
}

function createVariant(
  scenario: Scenario,
  set: readonly Setting[],
  trial: LagTrial,
  more: readonly Setting[] = [],
): RunVariant {
  const keepsLagFlag = trial.links.size === 0
  const [path, value = ''] = set.at(-1) ?? []
  // A mapping may also list links, so only a plain lag is dropped in favor of the trial's.
  const isReplaced = !keepsLagFlag && path === 'lag' && trial.default !== null && !value.includes(':')
  const paths = new Set(more.map(([replaced]) => replaced))
  const settings = [
    ...(isReplaced ? set.slice(0, -1) : set).filter(([given]) => !paths.has(given)),
    ...(keepsLagFlag ? [] : writeLagSettings(scenario, trial)),
    ...more,
    // A condition that does not hold in the repeat would make the run inconclusive, and hide the missed threshold.
    ...(scenario.expect.mustHappen.length === 0 ? [] : [['expect.must_happen', '[]'] as const]),
  ]
  return { set: settings, seed: trial.seed, keepsLagFlag }
}
