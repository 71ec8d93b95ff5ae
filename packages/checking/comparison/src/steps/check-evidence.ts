/** Checks the simulation against the audit log from which a workload was imported. */

import type { Evidence } from '../evidence/gaps.ts'
import { checkLagErrors } from '../evidence/lag-error-check.ts'
import { checkAgainstLog } from '../evidence/log-check.ts'
import { NO_JOBS } from '../measuring/results.ts'
import type { Samples } from './simulate-candidates.ts'
import type { Workload } from '../workloads/workload.ts'

export async function checkEvidence(workload: Workload, samples: Pick<Samples, 'getUnmitigated'>): Promise<Evidence> {
  const hasLog = workload.lagErrors !== undefined || workload.clients.some(({ observed }) => observed !== undefined)
  const unmitigated = hasLog ? await samples.getUnmitigated() : NO_JOBS
  return { logChecks: checkAgainstLog(workload, unmitigated), lagErrorChecks: checkLagErrors(workload, unmitigated) }
}
