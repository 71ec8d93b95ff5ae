/**
 * Explains why the median job time in the simulation differs from that on the live cluster. A cause is named only if
 * the figures of that row support it.
 */

import type { FirstReadRow, JobFigures } from './result.ts'

const GAP_SHARE = 0.2
const GAP_MS = 5
/**
 * The one-way delay between a client and a node in the second simulation of a row, in milliseconds. It equals the
 * default delay between nodes, `network.replication`.
 */
export const DISTANT_CLIENT_MS = 0.2

export function isGap({ p50Ms: live }: JobFigures, { p50Ms: simulated }: JobFigures): boolean {
  if (live === null || simulated === null) return live !== simulated
  return Math.abs(live - simulated) > Math.max(GAP_MS, GAP_SHARE * Math.min(live, simulated))
}

const RACE =
  'The read races with the message that tells the standby of the commit, and gets a 412 if it arrives first. ' +
  `In the simulation it does, because a client has no delay by default and that message takes ${DISTANT_CLIENT_MS} ms. ` +
  `Live, the read is mostly later, as it is in a simulation with network.client: ${DISTANT_CLIENT_MS}ms.`
const WORK =
  'Live jobs also wait for timers and for a processor, which the simulation does not model. ' +
  'This adds time, but mostly no 412s.'
const UNKNOWN = 'The figures do not show why these two times differ. Measure again on a quiet machine.'

/** Returns the notes that explain why a row's simulated and live medians differ, or an empty list if they agree. */
export function explainGap(row: FirstReadRow): readonly string[] {
  const { simulated, distant } = row
  if (!isGap(row, simulated)) return []
  if (distant !== undefined && !isMostlyRejected(row) && isMostlyRejected(simulated) && !isMostlyRejected(distant))
    return isGap(row, distant) ? [RACE, explainRest(row, distant)] : [RACE]
  return [explainRest(row, simulated)]
}

const isMostlyRejected = ({ rejections }: JobFigures): boolean => rejections >= 0.5

function explainRest(live: JobFigures, simulated: JobFigures): string {
  const isSlower = live.p50Ms !== null && simulated.p50Ms !== null && live.p50Ms > simulated.p50Ms
  return isSlower && Math.round(live.rejections) <= Math.round(simulated.rejections) ? WORK : UNKNOWN
}
