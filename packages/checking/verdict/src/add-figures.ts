/** Chooses the run whose shares and percentiles are printed. The choice has no effect on the verdict. */

import { removeLag } from '@fourtwelve/comparison'
import { formatDuration, micros, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import { findTimeForLags, listPlannedFaults, hasFixedJobCount } from '@fourtwelve/scenario'
import { coverPeriods } from './periods.ts'
import type { FinishedRun, MeasuredRun } from './run-report.ts'
import { addSettings, simulateVariant, type RepeatedFile } from './variants.ts'

/** A run that only gives figures may simulate this many events, because a sweep needs such a run at many points. */
const FIGURE_EVENTS_MAX = 400_000

/**
 * Adds the figures of the longer run that has judged a threshold. Without one, a longer run is made only if a random
 * lag has taken too few values, and some job was harmed. In all other cases with too few values, the report says so.
 */
export function addFigures<Run extends MeasuredRun>(report: Run, file: RepeatedFile): Run {
  const { scenario, runtime, run, unlucky, longer } = report
  if (scenario.unlucky !== undefined || run.measurements.unsupported().length > 0) return report
  const isSteady = listPlannedFaults(scenario).every(({ row }) => row.kind === 'repeated' && row.until === null)
  // A longer run dilutes the harm of a fault that does not recur, so it counts only if it has more harm nonetheless.
  if (longer?.finished !== undefined && !longer.movesConnections)
    if (isSteady || findHarmedShare(longer.finished) > findHarmedShare(report))
      return { ...report, figures: { duration: longer.duration, longer: longer.finished } }
  const needed = findTimeForLags(scenario, run)
  if (needed === null) return report
  if (!isSteady || hasFixedJobCount(scenario)) return { ...report, figures: { duration: null, longer: null } }
  const duration = micros(Math.ceil(coverPeriods(scenario, needed) / MICROS_PER_SECOND) * MICROS_PER_SECOND)
  const hasHarmedJobs = findHarmedShare(report) > 0 || unlucky?.harm?.job != null || (unlucky?.allowed ?? 0) > 0
  const finished = hasHarmedJobs && runtime === 'simulation' ? simulateFigures(report, duration, file) : null
  return { ...report, figures: finished === null ? { duration, longer: null } : { duration, longer: finished } }
}

function findHarmedShare({ run }: FinishedRun): number {
  const { jobs, wrong_jobs: wrong } = run.measurements.counts()
  return wrong / Math.max(1, jobs)
}

/** Returns null if the run would be too large, or if its length alone harms jobs, as when a token expires. */
function simulateFigures(first: MeasuredRun, duration: Micros, file: RepeatedFile): FinishedRun | null {
  const { seed, events } = first
  if (events * duration > FIGURE_EVENTS_MAX * (first.scenario.duration ?? 0)) return null
  const scenario = file.load({ set: addSettings(file.set, [['duration', formatDuration(duration)]]), seed })
  const result = simulateVariant(scenario, events, file.watch?.('as a longer run', duration))
  if (scenario === null || result === null) return null
  const { wrong_jobs: wrong, failed_412: behind } = result.measurements.counts()
  const isCalmHarmless = (): boolean =>
    simulateVariant(removeLag(scenario), events, undefined)?.measurements.counts().wrong_jobs === 0
  return wrong <= behind || isCalmHarmless() ? { scenario, run: result.run } : null
}

/** Returns the report with the measurements that its shares and percentiles should come from. */
export const selectFigures = <Run extends MeasuredRun>(report: Run): Run => ({ ...report, ...report.figures?.longer })
