/** Counts what the jobs of each client have sent to the active node, and have made it write. */

import { isOfRequest } from '@fourtwelve/checker'
import { clusterOf, getOrCreate, NO_INDEX, sumBy, type HistoryRecord } from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange } from '@fourtwelve/scenario'

export interface Traffic {
  readonly onJob: (job: FinishedJob) => void
  readonly onExchange: OnExchange
  /** Takes the records in the order of their time, after all jobs have ended. */
  readonly observe: (record: HistoryRecord) => void
  readonly activeRequests: ReadonlyMap<string, number>
  readonly forwardedJobs: ReadonlyMap<string, number>
  /** Leaves out the entries of steps, a node's own entries, and the copies in other clusters. */
  readonly countEntries: (client: string) => number
}

interface Job {
  readonly client: string
  isForwarded: boolean
}

/** The log entries of one request. */
interface Write {
  entries: number
}

const increment = (counts: Map<string, number>, { client }: Job): void =>
  void counts.set(client, (counts.get(client) ?? 0) + 1)

export function countTraffic(): Traffic {
  const [activeRequests, forwardedJobs] = [new Map<string, number>(), new Map<string, number>()]
  const [byOperation, byRequest] = [new Map<number, Job>(), new Map<number, Job | undefined>()]
  const sentToActive = new Set<number>()
  // A live node has its own request ids, so only the index in a response links a job to its entries.
  const [writes, writeAt] = [new Map<string, Write>(), new Map<string, Write>()]
  const writesOf = new Map<string, Set<Write>>()
  return {
    activeRequests,
    forwardedJobs,
    countEntries: (client) => sumBy([...(writesOf.get(client) ?? [])], ({ entries }) => entries),
    onJob({ client, operations }) {
      const job = { client, isForwarded: false }
      for (const operation of operations) byOperation.set(operation, job)
    },
    onExchange(id, _, result) {
      if (result.kind === 'reply' && result.value.served.isActive === true) sentToActive.add(id)
    },
    observe(record) {
      if (record.kind === 'entry' && isOfRequest(record)) {
        const cluster = clusterOf(record.node)
        const write = getOrCreate(writes, `${cluster} ${record.request}`, () => ({ entries: 0 }))
        write.entries += 1
        writeAt.set(`${cluster} ${record.index}`, write)
      }
      if (record.kind === 'renumber') writes.clear()
      if (record.kind === 'call') byRequest.set(record.id, byOperation.get(record.op))
      if (record.kind !== 'reply') return
      const { id, node, servedBy, forwarded, status, lastWritten = NO_INDEX } = record
      const job = byRequest.get(id)
      byRequest.delete(id)
      if (job === undefined || servedBy === undefined) return
      const write = writeAt.get(`${clusterOf(servedBy)} ${lastWritten}`)
      if (write !== undefined) getOrCreate(writesOf, job.client, () => new Set()).add(write)
      // A standby returns a server error if its RPC does not reach the active node.
      if (sentToActive.has(id) || servedBy !== node || (forwarded === 'rpc' && status < 500))
        increment(activeRequests, job)
      if (forwarded !== null && !job.isForwarded) increment(forwardedJobs, job)
      job.isForwarded ||= forwarded !== null
    },
  }
}
