/** Builds the data for the page of `sweep --report` and `merge --report`. */

import type { Result } from '@fourtwelve/checker'
import { formatValue } from '@fourtwelve/comparison'
import { ticksOf, type ComparedRow, type ComparisonData, type PointRun } from '@fourtwelve/page'
import {
  getScale,
  keyOf,
  readPosition,
  listConclusions,
  tabulateCosts,
  breakPointTexts,
  curvesOf,
  describeChargedLogin,
  describeKeptLags,
  hasJobs,
  jobText,
  listFullSpans,
  listSweepGaps,
  listUnknownSpans,
  nameCurves,
  STATUSES,
  type SweepJson,
  type SweepPoint,
} from '@fourtwelve/report'
import { hasHandOver } from '@fourtwelve/scenario'
import type { SweepRuns } from './sweep-runs.ts'

export function sweepData(sweep: SweepJson, result: Result, runs: SweepRuns): ComparisonData {
  // The scenarios are sorted, so that the order of the shards does not change the page.
  const scenarios = Object.entries(runs.scenarios).toSorted(([a], [b]) => (a < b ? -1 : 1))
  const runAt = (point: SweepPoint, mitigation: string): PointRun | null => {
    const run = runs.points[keyOf(point, mitigation)]
    return run === undefined ? null : { ...run, scenario: scenarios.findIndex(([key]) => key === run.scenario) }
  }
  const scale = getScale(sweep)
  const locate = (point: SweepPoint): number => readPosition(scale, point)
  const { answers } = sweep
  const values = sweep.points.map(locate)
  const [from, to] = [Math.min(...values), Math.max(...values)]
  const nameOf = nameCurves(sweep)
  const curves = curvesOf(sweep, hasJobs(sweep) ? sweep.points : [])
  const texts = breakPointTexts(sweep)
  return {
    view: 'comparison',
    title: `sweep ${sweep.workload}`,
    seed: sweep.seed,
    result,
    workload: jobText(sweep.workload, hasJobs(sweep) ? undefined : 'The steps'),
    keptLags: describeKeptLags(sweep),
    ...(answers && { answers: { texts: listConclusions(sweep), costs: tabulateCosts(sweep) } }),
    advice: null,
    clients: null,
    // If the sweep reports which values work, all rows are shown and none is grouped. Grouping rows by their worst
    // point would not help, because most searches begin with a value that fails.
    main: answers === undefined ? [] : curves.map(nameOf),
    exclusions: [...listSweepGaps(sweep), ...describeChargedLogin(sweep)],
    hasHandOver:
      scenarios.some(([, { clients }]) => hasHandOver(clients)) ||
      sweep.points.some(({ rows }) => rows.some((row) => (row.missed_hand_over ?? 0) > 0)),
    range: { from, to, name: scale.name, ticks: ticksOf(values).map((at) => ({ at, text: formatValue(scale, at) })) },
    rows: curves.map(({ mitigation, points }): ComparedRow => {
      const rows = points.map(({ row }) => row)
      const times = rows.map((row) => row.job_time_ms.p95)
      const loads = rows.flatMap((row) => ('active_busy' in row ? Number(row.active_busy) : []))
      const name = nameOf({ mitigation, points })
      return {
        mitigation: name,
        phrase: texts.get(name) ?? '',
        change: mitigation === 'none' ? '' : (rows[0]?.change ?? ''),
        failed: Math.max(...rows.map((row) => row.failed_share)),
        oldValue: Math.max(...rows.map((row) => row.old_value_share)),
        missedHandOver: Math.max(...rows.map((row) => row.missed_hand_over_share ?? 0)),
        time: times.includes(null) ? null : Math.max(...times.map((time) => time ?? 0)),
        jobs: Math.min(...rows.map((row) => row.jobs)),
        busy: loads.length < rows.length ? null : Math.max(...loads),
        standbyBusy: Math.max(...rows.map((row) => row.standby_busy ?? 0)),
        code: [],
        cost: '',
        limit: null,
        picture: null,
        fullSpans: listFullSpans({ mitigation, points }, sweep),
        unknownSpans: listUnknownSpans({ mitigation, points }, sweep),
        curve: points.map((point) => ({
          at: locate(point),
          failed: point.row.failed_share,
          oldValue: point.row.old_value_share,
          missedHandOver: point.row.missed_hand_over_share ?? 0,
          time: point.row.job_time_ms.p95,
          load:
            point.row.standby_busy === undefined ? null : Math.max(point.row.active_busy ?? 0, point.row.standby_busy),
          maxRate: point.row.max_jobs_per_second ?? null,
          text: formatValue(scale, locate(point)),
          ...(point.row.run && {
            status: STATUSES[point.row.run.verdict],
            why: point.row.run.why,
            unlucky: point.row.run.unlucky_run,
            longer: point.row.run.longer_run_ms,
          }),
          run: runAt(point, mitigation),
        })),
      }
    }),
    command: sweep.command,
    lag: null,
    again: null,
    scenarios: curves.length === 0 ? [] : scenarios.map(([, scenario]) => scenario),
    ...(runs.needs_values && { needsValues: true }),
  }
}
