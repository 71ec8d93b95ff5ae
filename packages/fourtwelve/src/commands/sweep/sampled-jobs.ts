/**
 * Sweeps the built-in jobs. Each point has the shares of a sample, and `run` judges the points whose sample shows no
 * harm. A file is sampled too, but only to finish a part that 2.1.0 or an older release has begun that way.
 */

import {
  addTotals,
  applyMitigation,
  countRunsInRound,
  explainFailuresWithoutLag,
  explainInvalidTotals,
  isFlagName,
  isList,
  isSampleTooSmall,
  nextValues,
  planCurveSearch,
  removeLag,
  settlesBreakPoints,
  shareRuns,
  simulateRun,
  wrongShare,
  type Axis,
  type Coordinates,
  type JobTotals,
  type Workload,
} from '@fourtwelve/comparison'
import { cellOf, describeCurvePoint, figureRow, listAssumptions, SWEEP_MODEL } from '@fourtwelve/report'
import { listStorageWarnings, type ReadText } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import type { MeasureRow } from './run-curves.ts'
import { applyCoordinates } from '../../inputs/over-option.ts'
import { workloadWords } from '../../inputs/workload-options.ts'
import { loadWorkload } from '../../inputs/workload.ts'
import type { WorkloadPool } from '../../runners/pool.ts'
import { listUsualMitigations } from './choose-mitigations.ts'
import type { SubjectOptions, SweptSubject } from './subject.ts'

/** Throws UserError for an axis that only a scenario file has. */
export function checkBuiltInAxes(over: readonly Axis[]): void {
  const advice = 'name a file, or write one with `fourtwelve init`'
  for (const { name, kind } of over) {
    if (!isFlagName(name))
      throw new UserError(
        `--over ${name} needs a scenario file, because the built-in jobs vary only in lag, standbys and rate: ${advice}`,
      )
    if (kind === 'text')
      throw new UserError(
        `for the built-in jobs, --over ${name} takes only fixed times, as in lag=10ms,1s: use such times, ${advice}`,
      )
  }
}

interface Sampling {
  readonly axis: Axis
  /** The first value of each axis. */
  readonly origin: Coordinates
  /** This is true if the output shows only the chart and the break points, and no figure of any point. */
  readonly isOnlyChart: boolean
}

export function openSampledJobs(
  file: string | undefined,
  options: SubjectOptions,
  readText: ReadText,
  { axis, origin, isOnlyChart }: Sampling,
): SweptSubject {
  const optionsAt = (at: Coordinates): SubjectOptions => applyCoordinates(options, options.over, at)
  const scenarioAt = (at: Coordinates, warn?: (warning: string) => void): Workload =>
    loadWorkload(file, optionsAt(at), readText, warn).scenario
  const first = scenarioAt(origin)
  // A chart needs no exact figures, so its search may skip lags and end samples early. That requires knowing the lags
  // at which the jobs can be harmed, which are known only for the built-in jobs without `--set`.
  const takesShortcuts = isOnlyChart && axis.name === 'lag' && file === undefined && (options.set ?? []).length === 0
  return {
    head: { assumptions: listAssumptions(first) },
    scenarioAt,
    describePlace: () => ({}),
    listMitigations: listUsualMitigations,
    search: (range, measured) =>
      nextValues(
        planCurveSearch(range, takesShortcuts),
        measured.map(({ x, row }) => ({ ...describeCurvePoint(x, row), cell: cellOf(row) })),
      ),
    check() {
      const warnings = listStorageWarnings(first).map((warning) => `warning: ${warning}`)
      for (const at of listEnds(options.over, origin)) scenarioAt(at, (warning) => warnings.push(warning))
      return warnings
    },
    isShort: () => false,
    measureIn: (pool) => createMeasure(pool, scenarioAt, { first, takesShortcuts }),
    writeCommand(at, mitigation) {
      const flags = { ...optionsAt(at), only: [{ name: mitigation }] }
      return workloadWords('compare', file, flags, ['--seed', String(first.seed), '--runs', '1'])
    },
  }
}

/** Lists the points at both ends of each axis, with the other axes at `origin`. */
const listEnds = (over: readonly Axis[], origin: Coordinates): readonly Coordinates[] =>
  over.flatMap(({ name, values }) =>
    (isList(values) ? [Math.min(...values), Math.max(...values)] : [values.from, values.to]).map((end) => ({
      ...origin,
      [name]: end,
    })),
  )

/**
 * `first` is the workload at the first value of each axis. It shows whether jobs fail even without lag. With
 * `takesShortcuts`, a sample ends as soon as it settles the break points, or if neither it nor `run` has harmed a job.
 */
function createMeasure(
  pool: WorkloadPool,
  scenarioAt: (at: Coordinates) => Workload,
  { first, takesShortcuts }: { readonly first: Workload; readonly takesShortcuts: boolean },
): MeasureRow {
  const run = shareRuns(pool.run)
  let withoutLag: Promise<JobTotals> | undefined

  const explainInvalid = async (totals: JobTotals): Promise<readonly string[]> => {
    if (totals.failed === 0 || totals.unsupported.length > 0) return explainInvalidTotals(totals)
    const ideal = await (withoutLag ??= run(removeLag(first)))
    return [...explainInvalidTotals(totals), ...(ideal.failed === 0 ? [] : [explainFailuresWithoutLag(ideal, first)])]
  }

  return async (at, mitigation) => {
    const scenario = scenarioAt(at)
    const changed = applyMitigation(mitigation, scenario)
    if (changed === null) throw new Error(`${mitigation.name} does not apply`)
    let totals = await simulateRun(changed, 0, run)
    let harmInRun: Promise<boolean> | undefined
    const failsInRun = (): Promise<boolean> => (harmInRun ??= pool.failsInRun(changed))
    const isSettled = async (): Promise<boolean> =>
      wrongShare(totals) === 0 ? !(await failsInRun()) : settlesBreakPoints(totals)
    const needsMore = async (runs: number): Promise<boolean> =>
      isSampleTooSmall(runs, totals.jobs) && !(takesShortcuts && (await isSettled()))
    for (let nth = 1; (await needsMore(nth)) || nth % countRunsInRound(changed) > 0; nth += 1)
      totals = addTotals(totals, await simulateRun(changed, nth, run))
    const { unmet = [] } = totals
    const reasons = await explainInvalid(totals)
    const isLucky = wrongShare(totals) === 0 && (await failsInRun())
    return {
      ...figureRow({ mitigation, totals }, scenario),
      model: SWEEP_MODEL,
      ...(unmet.length === 0 ? {} : { unmet_conditions: unmet }),
      ...(reasons.length === 0 ? {} : { why_invalid: reasons }),
      ...(isLucky && { harm_in_repeat: true }),
    }
  }
}
