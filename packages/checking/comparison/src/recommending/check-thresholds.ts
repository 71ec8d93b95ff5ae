/** Finds out whether `run --mitigation` would meet the upper limits among a file's thresholds. */

import {
  assessRange,
  evaluateRun,
  isAbsolute,
  isUpperLimit,
  listJobLimits,
  type MetricName,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'
import { checkRange, startRun } from '@fourtwelve/scenario/simulated'
import { tryMitigation, type Mitigation } from '../mitigations/mitigation.ts'

interface MissedThreshold {
  readonly text: string
  /** The value is null if only a further run, at another lag of the file's range, has missed the threshold. */
  readonly value: number | null
}

export interface ThresholdCheck {
  readonly missed: readonly MissedThreshold[]
  /** These thresholds were not judged, for example because the file's run is too long to repeat. */
  readonly unchecked: readonly string[]
}

/**
 * `compare` already counts failed and stale jobs for its verdicts. Checking a threshold takes another run of the file,
 * so the thresholds of these metrics are checked only if that run is short.
 */
const JUDGED_METRICS: ReadonlySet<MetricName> = new Set([
  'failed_jobs',
  'old_value_jobs',
  'missed_hand_over_jobs',
  'wrong_jobs',
])
const SHORT_RUN_EVENTS_MAX = 30_000
/** A run with this many events takes several seconds. */
const RUN_EVENTS_MAX = 2_000_000

export const listUpperLimits = ({ expect }: Scenario): readonly Threshold[] => expect.thresholds.filter(isUpperLimit)

const listUnjudged = (thresholds: readonly Threshold[]): readonly string[] =>
  thresholds.flatMap(({ metric, text }) => (JUDGED_METRICS.has(metric.name) ? [] : text))

/**
 * Runs `file` with the mitigation as `run` would, and checks its upper limits. The comparison's own runs cannot be
 * reused, because they have different jobs.
 */
export function checkThresholds(mitigation: Mitigation, file: Scenario): ThresholdCheck {
  const thresholds = listUpperLimits(file)
  const unchecked = listUnjudged(thresholds)
  const scenario = tryMitigation(mitigation, { ...file, crypto: 'fake', expect: { ...file.expect, thresholds } })
  if ('reason' in scenario) return { missed: [], unchecked }
  const isLean = thresholds.every(({ metric }) => metric.name !== 'write_outage')
  const started = startRun(scenario, { isLean, realCrypto: null })
  const { run } = started.runAtMost(unchecked.length === 0 ? SHORT_RUN_EVENTS_MAX : RUN_EVENTS_MAX, () => false)
  if (run === null) return { missed: [], unchecked }
  const missed = evaluateRun(scenario, run, [], false).thresholds.filter(({ holds }) => !holds)
  const open = missed.length === 0 ? assessRange(scenario, run) : null
  if (open === null) return { missed, unchecked: [] }
  const range = checkRange(scenario, started.simulation.events(), open)
  const failed = thresholds.filter(({ text }) => range.failure?.thresholds.includes(text))
  if (failed.length > 0) return { missed: failed.map(({ text }) => ({ text, value: null })), unchecked: [] }
  const absolute = range.checkedUpTo === null ? thresholds.filter(isAbsolute) : []
  return { missed: [], unchecked: listUnjudged([...absolute, ...(range.hasMetLimits ? [] : listJobLimits(scenario))]) }
}
