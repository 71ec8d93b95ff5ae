/** Checks the simulation against the audit log from which a workload was imported. */

import { checkLagErrors, type LagErrorCheck } from '../evidence/lag-error-check.ts'
import { checkAgainstLog, type LogCheck } from '../evidence/log-check.ts'
import type { ComparedMitigation } from '../recommending/recommend.ts'
import { NO_JOBS } from '../measuring/results.ts'
import type { Samples } from './simulate-candidates.ts'
import { hasStandbyReads, mayReadOnStandbys } from '../mitigations/standby-reads.ts'
import { listReadsWithinLag } from '../evidence/unsimulated-reads.ts'
import { getSituation, type Workload } from '../workloads/workload.ts'

export interface Evidence {
  /** Has one check for each client that has counts from an audit log. */
  readonly logChecks: readonly LogCheck[]
  /** Has one check for each kind of request in which lag has caused errors in an audit log. */
  readonly lagErrorChecks: readonly LagErrorCheck[]
}

export async function checkEvidence(workload: Workload, samples: Pick<Samples, 'getUnmitigated'>): Promise<Evidence> {
  const hasLog = workload.lagErrors !== undefined || workload.clients.some(({ observed }) => observed !== undefined)
  const unmitigated = hasLog ? await samples.getUnmitigated() : NO_JOBS
  return { logChecks: checkAgainstLog(workload, unmitigated), lagErrorChecks: checkLagErrors(workload, unmitigated) }
}

const GAPS = ['missing-log', 'lag-errors', 'stale-reads', 'unsimulated-reads'] as const

/** A gap is a reason why the simulation cannot show what standbys do to the jobs of an audit log. */
export type Gap = (typeof GAPS)[number]

export function findGaps(workload: Workload, { logChecks, lagErrorChecks }: Evidence): readonly Gap[] {
  const isOpen: Readonly<Record<Gap, boolean>> = {
    'missing-log': getSituation(workload).guessed?.includes('nodes') === true && hasStandbyReads(workload),
    'lag-errors': lagErrorChecks.some(({ isReproduced }) => !isReproduced),
    'stale-reads': logChecks.some(({ isUnexplained }) => isUnexplained),
    'unsimulated-reads': listReadsWithinLag(workload).length > 0,
  }
  return GAPS.filter((gap) => isOpen[gap])
}

export const isUnconfirmed = (
  { mitigation, isLimitUnknown }: Pick<ComparedMitigation, 'mitigation' | 'isLimitUnknown'>,
  workload: Workload,
  evidence: Evidence,
): boolean =>
  isLimitUnknown === true || (findGaps(workload, evidence).length > 0 && mayReadOnStandbys(mitigation, workload))
