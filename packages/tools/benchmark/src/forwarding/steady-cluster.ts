/** Starts clusters that do not fail over on a busy machine, because the benchmark assumes that `n0` is active. */

import { RESPONSE_MS_MAX } from '../measuring/load.ts'
import { startClusterProcess, type ClusterProcess, type ClusterProcessOptions } from '../servers/cluster-process.ts'

/**
 * An active node steps down after about half an election timeout without an answer to its heartbeats. With this
 * timeout, the node stays active through a stall of RESPONSE_MS_MAX.
 */
const ELECTION_TIMEOUT_MS = 3 * RESPONSE_MS_MAX

export function startSteadyCluster({ flags = [], ...options }: ClusterProcessOptions): Promise<ClusterProcess> {
  return startClusterProcess({ ...options, flags: [...flags, '--set', `election_timeout=${ELECTION_TIMEOUT_MS}ms`] })
}
