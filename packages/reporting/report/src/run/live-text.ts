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

export function describeOverload({ live }: RunReport): string | null {
  if (live?.overload == null) return null
  return `${live.overload}${live.hasStoppedArrivals ? ' The backlog reached its limit, so the remaining jobs were not started.' : ''}`
}

export function describeNotApplied(keys: readonly string[] = []): readonly string[] {
  const names = keys.map((key) => (/client|forwarding/.test(key) ? `${key} (below 1ms)` : key))
  return keys.length === 0 ? [] : [`A live run does not apply ${joinWords(names)}.`]
}

const describeDelayedJobs = ({ live, evaluation }: RunReport): readonly string[] =>
  live?.isP99Disturbed === true && evaluation.verdict === 'threshold-missed'
    ? ['This machine delayed the slowest jobs, which can make them miss a limit on time.']
    : []

export const listLiveWarnings = (report: RunReport): readonly string[] =>
  [describeOverload(report) ?? describeDelayedJobs(report), describeNotApplied(report.live?.notApplied)].flat()
