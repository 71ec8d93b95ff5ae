/** Counts what the jobs of each client have sent to the active node. */

import type { HistoryRecord } from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange } from '@fourtwelve/scenario'

export interface Traffic {
  readonly onJob: (job: FinishedJob) => void
  readonly onExchange: OnExchange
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
  const sentToActive = new Set<number>()
  return {
    activeRequests,
    forwardedJobs,
    onJob({ client, operations }) {
      const job = { client, isForwarded: false }
      for (const operation of operations) byOperation.set(operation, job)
    },
    onExchange(id, _, result) {
      if (result.kind === 'reply' && result.value.served.isActive === true) sentToActive.add(id)
    },
    observe(record) {
      if (record.kind === 'call') byRequest.set(record.id, byOperation.get(record.op))
      if (record.kind !== 'reply') return
      const { id, node, servedBy, forwarded, status } = record
      const job = byRequest.get(id)
      byRequest.delete(id)
      if (job === undefined || servedBy === undefined) return
      // A standby returns a server error if its RPC does not reach the active node.
      if (sentToActive.has(id) || servedBy !== node || (forwarded === 'rpc' && status < 500))
        increment(activeRequests, job)
      if (forwarded !== null && !job.isForwarded) increment(forwardedJobs, job)
      job.isForwarded ||= forwarded !== null
    },
  }
}
