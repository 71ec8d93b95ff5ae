/** Judges the reads of an audit log that followed a change, and that the scenario does not simulate. */

import { formatDuration } from '@fourtwelve/protocol'
import type { UnsimulatedRead } from '@fourtwelve/scenario'
import { isCovered } from './covered-requests.ts'
import { hasStandbyReads } from '../mitigations/standby-reads.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'

/** Returns the reads that came so soon after their change that a standby may have lacked the change. */
export function listReadsWithinLag(workload: Workload): readonly UnsimulatedRead[] {
  const { unsimulatedReads = [] } = workload
  if (unsimulatedReads.length === 0 || !hasStandbyReads(workload)) return []
  const worst = findWorstLag(workload)
  return unsimulatedReads.filter((read) => read.pause <= worst && !isCovered(read, workload))
}

export const describeRead = ({ client, request, after, pause }: UnsimulatedRead): string =>
  `In the audit log, ${client} sent ${request} only ${formatDuration(pause)} after ${after}. That read may have been stale, and the pair is not simulated.`
