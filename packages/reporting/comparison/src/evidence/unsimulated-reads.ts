/** Judges the reads of an audit log that followed a change, and that the scenario does not simulate. */

import { formatDuration, micros } from '@fourtwelve/protocol'
import type { UnsimulatedRead } from '@fourtwelve/scenario'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import { hasStandbyReads, mayReadOnStandbys } from '../mitigations/standby-reads.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'

/** Returns the reads that came so soon after their change that a standby may have lacked the change. */
export function listReadsWithinLag(workload: Workload): readonly UnsimulatedRead[] {
  const { unsimulatedReads = [] } = workload
  if (unsimulatedReads.length === 0 || !hasStandbyReads(workload)) return []
  const worst = findWorstLag(workload)
  return unsimulatedReads.filter(({ pause }) => pause <= worst)
}

/** Lowers a confirmed limit to the shortest pause of such a read, because nothing is known about a longer lag. */
export function capLimit<Row extends Omit<ComparedMitigation, 'totals'>>(row: Row, workload: Workload): Row {
  const { mitigation, limit, isUnconfirmed } = row
  const pause = Math.min(...(workload.unsimulatedReads ?? []).map((read) => read.pause))
  if (limit === null || isUnconfirmed === true || pause >= (limit === 'any' ? Infinity : limit)) return row
  if (!hasStandbyReads(workload) || !mayReadOnStandbys(mitigation, workload)) return row
  return { ...row, limit: micros(pause), simulatedLimit: limit }
}

export const describeRead = ({ client, request, after, pause }: UnsimulatedRead): string =>
  `In the audit log, ${client} sent ${request} only ${formatDuration(pause)} after ${after}. That read may have been stale, and the pair is not simulated.`
