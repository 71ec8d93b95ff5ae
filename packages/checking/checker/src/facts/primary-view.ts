/** The history of the first cluster: its own records, and what it wrote for the clients of other clusters. */

import {
  clusterOf,
  type CallRecord,
  type ClusterName,
  type HistoryRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { OpenCalls } from '../calls/open-calls.ts'
import { isRead } from './outcome.ts'
import { callFromOutside, replyToOutside, runOf } from '../clusters/views.ts'

export class PrimaryView {
  readonly #open = new OpenCalls<{ readonly call: CallRecord }>()
  #first: ClusterName | null = null

  /**
   * Returns the record as the first cluster sees it, or null for a record that can be skipped. If there is only one
   * cluster, the record is returned unchanged.
   */
  of(record: HistoryRecord): HistoryRecord | null {
    if (record.kind === 'run') {
      const [first] = record.clusters ?? []
      this.#first = first?.name ?? null
      return first === undefined ? record : runOf(record, first)
    }
    if (this.#first === null || record.kind === 'fault' || record.kind === 'renumber') return record
    if (record.kind === 'reply') return this.#reply(record)
    if (clusterOf(record.node) === this.#first) return record
    if (record.kind !== 'call' || isRead(record)) return null
    this.#open.add({ call: record })
    return callFromOutside(record)
  }

  #reply(reply: ReplyRecord): ReplyRecord {
    if (this.#open.take(reply.id) === undefined) return reply
    const isOurs = reply.servedBy === undefined || clusterOf(reply.servedBy) === this.#first
    // A request that another cluster carried out or rejected did not change this cluster, so it appears here as a 400.
    return isOurs ? replyToOutside(reply) : { ...replyToOutside(reply), status: 400 }
  }
}
