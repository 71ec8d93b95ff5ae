/** Keeps a run that has seen only a part of its range of lags from passing by luck. */

import { findRangeDoubt, isUnchecked, type RunReport } from '@fourtwelve/report'
import { assessRange, writeLagSettings, type LagTrial, type Scenario, type Setting } from '@fourtwelve/scenario'
import { checkRange } from '@fourtwelve/scenario/simulated'

/**
 * Returns the report with the result of the check, whose failure also becomes its verdict. `set` has the settings of
 * the run, and `writeCommand` returns the command for other settings and another seed.
 */
export function addRangeCheck(
  report: RunReport,
  set: readonly Setting[],
  writeCommand: (set: readonly Setting[], seed: number) => string,
): RunReport {
  const { scenario, run, runtime, events, evaluation } = report
  const open = evaluation.verdict === 'pass' ? assessRange(scenario, run, runtime === 'live') : null
  // A run that is already unchecked needs no further doubt, but its thresholds can still fail.
  const findDoubt = isUnchecked(report) ? undefined : findRangeDoubt.bind(null, scenario)
  if (open === null || (findDoubt === undefined && open.unchecked.length === 0)) return report
  const checked = runtime === 'live' ? open : checkRange(scenario, events, open, findDoubt)
  const trial = (checked.failure ?? checked.doubt)?.trial
  const repro = trial === undefined ? null : writeCommand(listSettings(scenario, trial, set), trial.seed)
  const verdict = checked.failure === null ? evaluation.verdict : 'threshold-missed'
  return { ...report, evaluation: { ...evaluation, verdict }, range: { ...checked, repro } }
}

function listSettings(scenario: Scenario, trial: LagTrial, set: readonly Setting[]): readonly Setting[] {
  const [path, value = ''] = set.at(-1) ?? []
  // A mapping may also list links, so only a plain lag is dropped in favor of the trial's.
  const isReplaced = path === 'lag' && trial.default !== null && !value.includes(':')
  return [
    ...(isReplaced ? set.slice(0, -1) : set),
    ...writeLagSettings(scenario, trial),
    // A condition that does not hold at these lags would make the run inconclusive, and hide the missed threshold.
    ...(scenario.expect.mustHappen.length === 0 ? [] : [['expect.must_happen', '[]'] as const]),
  ]
}
