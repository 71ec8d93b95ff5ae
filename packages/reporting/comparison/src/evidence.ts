/** Checks the simulation against the audit log from which a workload was imported. */

import { checkLagErrors, type LagErrorCheck } from './lag-error-check.ts'
import { checkAgainstLog, type LogCheck } from './log-check.ts'
import type { Mitigation } from './mitigation.ts'
import { NO_JOBS } from './results.ts'
import type { Samples } from './simulate-candidates.ts'
import { mayReadOnStandbys } from './standby-reads.ts'
import type { Workload } from './workload.ts'

export interface Evidence {
  /** Has one check for each client that has counts from an audit log. */
  readonly logChecks: readonly LogCheck[]
  /** Has one check for each kind of request in which lag has caused errors in an audit log. */
  readonly lagErrorChecks: readonly LagErrorCheck[]
}

export async function checkEvidence(workload: Workload, samples: Samples): Promise<Evidence> {
  const hasLog = workload.lagErrors !== undefined || workload.clients.some(({ observed }) => observed !== undefined)
  const unmitigated = hasLog ? await samples.getUnmitigated() : NO_JOBS
  return { logChecks: checkAgainstLog(workload, unmitigated), lagErrorChecks: checkLagErrors(workload, unmitigated) }
}

export function isUnconfirmed(
  mitigation: Mitigation,
  workload: Workload,
  { logChecks, lagErrorChecks }: Evidence,
): boolean {
  const isUnexplained =
    logChecks.some((check) => check.isUnexplained) || lagErrorChecks.some((check) => !check.isReproduced)
  return isUnexplained && mayReadOnStandbys(mitigation, workload)
}
