/**
 * Explains why the median job time in the simulation differs from that on the live cluster. A cause is named only if
 * the figures of that row support it.
 */

import type { FirstReadRow, JobFigures } from './result.ts'

const GAP_SHARE = 0.2
const GAP_MS = 5

function isGap({ p50Ms: live }: JobFigures, { p50Ms: simulated }: JobFigures): boolean {
  if (live === null || simulated === null) return live !== simulated
  return Math.abs(live - simulated) > Math.max(GAP_MS, GAP_SHARE * Math.min(live, simulated))
}

const WORK = 'Live jobs also wait for timers and for a processor, which the simulation does not model.'
const UNKNOWN = 'The figures do not show why these two times differ. Measure again on a quiet machine.'

/** Returns the note that explains why a row's simulated and live medians differ, or an empty list if they agree. */
export function explainGap(row: FirstReadRow): readonly string[] {
  const { p50Ms, rejections, distant } = row
  if (!isGap(row, distant)) return []
  const isSlower = p50Ms !== null && distant.p50Ms !== null && p50Ms > distant.p50Ms
  return [isSlower && Math.round(rejections) <= Math.round(distant.rejections) ? WORK : UNKNOWN]
}
