/** Describes how closely a run in real time has followed its scenario. */

import type { ScenarioRun } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { shortTime } from './lag-table.ts'
import type { RunReport } from './run-report.ts'

export const formatJobRate = (rate: number): string =>
  `${rate.toLocaleString('en-US', rate < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 })}/s`

/** Returns a text such as `took 10.2s, and started jobs at 500/s`. */
export function describePace({ ended, measurements }: ScenarioRun): string {
  const rate = measurements.jobRate()
  return `took ${shortTime(ended)}${rate === null ? '' : `, and started jobs at ${formatJobRate(rate)}`}`
}

/** Says why a live run has not kept its schedule, or returns null if it has. */
export const describeOverload = ({ live }: Pick<RunReport, 'live'>): string | null =>
  [live?.overload ?? [], live?.whyStopped ?? []].flat().join(' ') || null

export function describeNotApplied(keys: readonly string[] = []): readonly string[] {
  const names = keys.map((key) => (/client|forwarding/.test(key) ? `${key} (below 1ms)` : key))
  return keys.length === 0 ? [] : [`A live run does not apply ${joinWords(names)}.`]
}

const DELAYED_JOBS = 'This machine delayed some jobs, which raises their times and can hide a 412.'

export const listLiveWarnings = (report: RunReport): readonly string[] =>
  [
    describeOverload(report) ?? (report.live?.isP99Disturbed === true ? DELAYED_JOBS : []),
    describeNotApplied(report.live?.notApplied),
  ].flat()
