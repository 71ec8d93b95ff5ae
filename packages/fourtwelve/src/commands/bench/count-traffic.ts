/**
 * Counts what the jobs of each client have sent to the active node. The counts come from the history, because only the
 * history of a live run says which node was active at each moment.
 */

import { clusterOf, type ClusterName, type HistoryRecord, type NodeId } from '@fourtwelve/protocol'
import type { FinishedJob } from '@fourtwelve/scenario'

export interface Traffic {
  readonly onJob: (job: FinishedJob) => void
  /** Takes the records in the order of their time, after all jobs have ended. */
  readonly observe: (record: HistoryRecord) => void
  readonly activeRequests: ReadonlyMap<string, number>
  readonly forwardedJobs: ReadonlyMap<string, number>
}

interface Job {
  readonly client: string
  isForwarded: boolean
}

const increment = (counts: Map<string, number>, { client }: Job): void =>
  void counts.set(client, (counts.get(client) ?? 0) + 1)

export function countTraffic(): Traffic {
  const [activeRequests, forwardedJobs] = [new Map<string, number>(), new Map<string, number>()]
  const [byOperation, byRequest] = [new Map<number, Job>(), new Map<number, Job | undefined>()]
  const active = new Map<ClusterName, NodeId>()
  const isActive = (node: NodeId): boolean => active.get(clusterOf(node)) === node
  return {
    activeRequests,
    forwardedJobs,
    onJob({ client, operations }) {
      const job = { client, isForwarded: false }
      for (const operation of operations) byOperation.set(operation, job)
    },
    observe(record) {
      // Each cluster starts with its first node as the active one.
      if (record.kind === 'run') for (const node of record.nodes.toReversed()) active.set(clusterOf(node), node)
      if (record.kind === 'lead') active.set(clusterOf(record.node), record.node)
      if (record.kind === 'resign' && isActive(record.node)) active.delete(clusterOf(record.node))
      if (record.kind === 'call') byRequest.set(record.id, byOperation.get(record.op))
      if (record.kind !== 'reply') return
      const { id, node, servedBy, forwarded, status } = record
      const job = byRequest.get(id)
      byRequest.delete(id)
      if (job === undefined || servedBy === undefined) return
      // A standby returns a server error if its RPC does not reach the active node.
      if (isActive(servedBy) || servedBy !== node || (forwarded === 'rpc' && status < 500))
        increment(activeRequests, job)
      if (forwarded !== null && !job.isForwarded) increment(forwardedJobs, job)
      job.isForwarded ||= forwarded !== null
    },
  }
}
