/**
 * Finds the writes of a sample that a lagging node has answered from its own data, instead of forwarding them
 * (docs/vault/requests.md#where-handled).
 */

import { dryRun } from './dry-run.ts'
import { nameRequest, type JobTotals } from './results.ts'
import type { Workload } from '../workloads/workload.ts'

export interface UnforwardedWrite {
  /** The method and the path, as the flow has them. */
  readonly request: string
  readonly status: number
}

/** Returns the first such write, or null. A POST that stores nothing even without lag, such as a decryption, is none. */
export function findUnforwardedWrite({ staleAnswers }: JobTotals, workload: Workload): UnforwardedWrite | null {
  if (staleAnswers === undefined) return null
  const { jobs } = dryRun(workload)
  const writes = workload.clients.flatMap(({ flow }, nth) => flow.filter((_, at) => jobs[nth]?.[at]?.kind === 'write'))
  for (const request of writes.map(nameRequest)) {
    const status = staleAnswers[request]
    if (status !== undefined) return { request, status }
  }
  return null
}
