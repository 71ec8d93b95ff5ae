/** Describes what is known about the lags that a passing run has not seen. */

import { formatDuration, micros, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { listVaryingLags, type LagTrial, type RangeCheck, type RangeFailure } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { lagsOf, shortTime } from './lag-table.ts'
import type { RunReport } from './run-report.ts'
import { describeOutcome } from './unchecked-jobs.ts'

/** Returns a text such as `400ms`, or `400ms on n0->n1 and 50ms on n0->n2`. */
export function describeTrialLag({ links }: LagTrial): string {
  const lags = [...new Set(links.values())].toSorted((a, b) => b - a)
  const listLinks = (lag: number): string => [...links.keys()].filter((link) => links.get(link) === lag).join(', ')
  return joinWords(lags.map((lag) => formatDuration(lag) + (lags.length === 1 ? '' : ` on ${listLinks(lag)}`)))
}

export function describeRangeFailure({ trial, thresholds, job }: RangeFailure): string {
  const expected = joinWords(thresholds.map(({ text }) => text))
  const start = `This run passed, but saw only some of the stated lags. At a lag of ${describeTrialLag(trial)},`
  return job === null
    ? `${start} the jobs missed ${expected}.`
    : `${start} a job of ${job.client} ${describeOutcome(job)}. The file expects ${expected}.`
}

/** Returns a sentence about the further runs that have confirmed a pass, or nothing if there were none. */
export const describeCheckedRange = ({ range }: RunReport): readonly string[] =>
  range?.checkedUpTo == null
    ? []
    : [`Further runs found no violation at lags up to ${formatDuration(range.checkedUpTo)}.`]

export function describeRangeDoubt(report: RunReport): string | null {
  const { range } = report
  if (range?.doubt == null || range.failure !== null) return null
  const { trial, text } = range.doubt
  return `This run ${describeSeenLags(report)}, but at a lag of ${describeTrialLag(trial)}, ${text}. To decide, ${adviseDuration(range)}`
}

/** Returns a warning if the jobs have passed only at the lags that the run happened to have, or else null. */
export function findRangeWarning(report: RunReport): string | null {
  const { range } = report
  if (range === undefined || range.failure !== null) return null
  if (range.unchecked.length === 0 && range.checkedUpTo !== null) return null
  const subject = range.unchecked.length === 0 ? 'the jobs' : joinWords(range.unchecked.map(({ text }) => text))
  return `This run ${describeSeenLags(report)}, and was too short to cover the stated lag. To judge ${subject} at all lags, ${adviseDuration(range)}`
}

export function adviseDuration({ needed, mayEndEarly }: Pick<RangeCheck, 'needed' | 'mayEndEarly'>): string {
  const duration = formatDuration(micros(Math.ceil(needed / MICROS_PER_SECOND) * MICROS_PER_SECOND))
  return `let jobs run for longer${mayEndEarly ? ', at a rate and without flows_max' : ''}: --set duration=${duration}`
}

function describeSeenLags(report: RunReport): string {
  const varying = listVaryingLags(report.scenario)
  const samples = lagsOf(report).flatMap(({ model, measured }) =>
    varying.some((one) => one.model === model) ? [measured.lags] : [],
  )
  const ends = samples.flatMap((lags) => [lags.value({ kind: 'min' }), lags.value({ kind: 'max' })])
  return ends.length === 0
    ? 'measured no lag'
    : `saw lags of ${shortTime(Math.min(...ends))} to ${shortTime(Math.max(...ends))}`
}
