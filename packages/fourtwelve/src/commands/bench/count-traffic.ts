/** Counts what the jobs of each client have sent to the active node, and have made it write. */

import { isOfRequest } from '@fourtwelve/checker'
import {
  clusterOf,
  getOrCreate,
  NO_INDEX,
  sumBy,
  type EntryRecord,
  type HistoryRecord,
  type Micros,
} from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange } from '@fourtwelve/scenario'

export interface Traffic {
  readonly onJob: (job: FinishedJob) => void
  readonly onExchange: OnExchange
  /** Takes the records in the order of their time, after all jobs have ended. */
  readonly observe: (record: HistoryRecord) => void
  readonly activeRequests: ReadonlyMap<string, number>
  /** Leaves out the entries of steps, the entries that a node's timers cause, and the copies in other clusters. */
  readonly countEntries: (client: string) => number
}

interface Job {
  readonly client: string
}

/** The log entries of one request. */
interface Write {
  readonly t: Micros
  entries: number
}

export function countTraffic(): Traffic {
  const activeRequests = new Map<string, number>()
  const [byOperation, byRequest] = [new Map<number, Job>(), new Map<number, Job | undefined>()]
  const sentToActive = new Set<number>()
  // A live node has its own request ids, so only the index in a response links a job to its entries.
  const [writes, writeAt] = [new Map<string, Write>(), new Map<string, Write>()]
  const writesOf = new Map<string, Set<Write>>()
  const addEntry = (record: EntryRecord): void => {
    const { node, request, index, t } = record
    const cluster = clusterOf(node)
    const write = isOfRequest(record)
      ? getOrCreate(writes, `${cluster} ${request}`, () => ({ t, entries: 0 }))
      : writeAt.get(`${cluster} ${index - 1}`)
    // The entries that end a used-up token belong to no request, but follow its last use at once.
    if (write === undefined || (!isOfRequest(record) && write.t !== t)) return
    write.entries += 1
    writeAt.set(`${cluster} ${index}`, write)
  }
  return {
    activeRequests,
    countEntries: (client) => sumBy([...(writesOf.get(client) ?? [])], ({ entries }) => entries),
    onJob({ client, operations }) {
      const job = { client }
      for (const operation of operations) byOperation.set(operation, job)
    },
    onExchange(id, _, result) {
      if (result.kind === 'reply' && result.value.served.isActive === true) sentToActive.add(id)
    },
    observe(record) {
      if (record.kind === 'entry') addEntry(record)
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
        activeRequests.set(job.client, (activeRequests.get(job.client) ?? 0) + 1)
    },
  }
}
