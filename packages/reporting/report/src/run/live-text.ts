/** Describes how closely a run in real time has followed its scenario. */

import type { ScenarioRun } from '@fourtwelve/scenario'
import { shortTime } from './lag-table.ts'

export const formatJobRate = (rate: number): string =>
  `${rate.toLocaleString('en-US', rate < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 })}/s`

/** Returns a text such as `took 10.2s, and started jobs at 500/s`. */
export function describePace({ ended, measurements }: ScenarioRun): string {
  const rate = measurements.jobRate()
  return `took ${shortTime(ended)}${rate === null ? '' : `, and started jobs at ${formatJobRate(rate)}`}`
}
