/**
 * Finds the writes of a sample that a lagging node has answered from its own data, instead of forwarding them
 * (docs/vault/requests.md#tried-first).
 */

import { dryRun } from './dry-run.ts'
import { isTriedStep } from './job-steps.ts'
import { nameRequest, type JobTotals } from './results.ts'
import type { Workload } from '../workloads/workload.ts'

export interface UnforwardedWrite {
  /** The method and the path, as the flow has them. */
  readonly request: string
  readonly status: number
}

/**
 * Returns the first write that a lagging node has answered itself, or null. A POST that never stores anything, such as
 * a decryption, does not count as a write.
 */
export function findUnforwardedWrite({ staleAnswers }: JobTotals, workload: Workload): UnforwardedWrite | null {
  if (staleAnswers === undefined) return null
  const { jobs } = dryRun(workload)
  const writes = workload.clients.flatMap(({ flow }, nth) => flow.filter((_, at) => isTriedStep(jobs[nth]?.[at])))
  for (const request of writes.map(nameRequest)) {
    const status = staleAnswers[request]
    if (status !== undefined) return { request, status }
  }
  return null
}
