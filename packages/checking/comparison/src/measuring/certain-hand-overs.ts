/**
 * Finds out whether a sample with hand-overs keeps all its jobs. A reader's job is abandoned, and not counted, if the
 * write that it waits for fails.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import type { ClientLoad } from '@fourtwelve/scenario'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'

/**
 * Returns whether lag can fail no write that a reader waits for. A user's file never qualifies, because its writes may
 * conflict with each other.
 */
export function hasCertainHandOvers(workload: Workload): boolean {
  const { isBuiltIn, clients, faults, steps } = workload
  const writers = clients.filter(({ flow }) => flow.some(({ handOver }) => handOver !== undefined))
  return (
    isBuiltIn === true && faults.length + steps.length === 0 && writers.every((one) => writesDespiteLag(one, workload))
  )
}

/**
 * Returns whether a writer's job succeeds at any lag of the workload. A single request with the root token in a new
 * session requires no index, so no standby returns 412.
 */
function writesDespiteLag({ flow, sessions, mitigation }: ClientLoad, workload: Workload): boolean {
  const { index, timeout } = CLIENT_PRESETS[mitigation]
  const sharesIndex = sessions !== null || (index.kind === 'remember' && index.sharedBy === 'all')
  // The standby may hold the response for as long as it lags.
  const mayTimeOut = 2 * findWorstLag(workload) > timeout
  return flow.length === 1 && flow[0]?.token.kind === 'root' && !sharesIndex && !mayTimeOut
}
