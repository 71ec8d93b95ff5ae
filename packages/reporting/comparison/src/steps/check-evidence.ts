/** Checks the simulation against the audit log from which a workload was imported. */

import { checkLagErrors, type LagErrorCheck } from '../evidence/lag-error-check.ts'
import { checkAgainstLog, type LogCheck } from '../evidence/log-check.ts'
import { NO_JOBS } from '../measuring/results.ts'
import type { Samples } from './simulate-candidates.ts'
import type { Workload } from '../workloads/workload.ts'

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
