/** Adapts history records to what one of several clusters sees of them. Counterexamples show the original records. */

import {
  clusterOf,
  NO_INDEX,
  type CallRecord,
  type HistoryRecord,
  type ReplicatedCluster,
  type ReplyRecord,
  type RunRecord,
} from '@fourtwelve/protocol'

const ORIGINALS = new WeakMap<HistoryRecord, HistoryRecord>()

export const originalOf = (record: HistoryRecord): HistoryRecord => ORIGINALS.get(record) ?? record

function viewOf<Seen extends HistoryRecord>(original: Seen, view: Seen): Seen {
  ORIGINALS.set(view, original)
  return view
}

export const runOf = (record: RunRecord, { name, cluster }: ReplicatedCluster): RunRecord =>
  viewOf(record, { ...record, cluster, nodes: record.nodes.filter((node) => clusterOf(node) === name) })

/**
 * Returns the primary's view of a call to a secondary. The token and index headers are removed, because the secondary
 * has checked them.
 */
export function callFromOutside(call: CallRecord): CallRecord {
  const { bodyToken: _, remembers: __, tampered: ___, ...rest } = call
  return viewOf(call, { ...rest, token: { type: 'other' }, index: [], forward: '' })
}

/** A reply as the primary gave it to a secondary. */
export function replyToOutside(reply: ReplyRecord): ReplyRecord {
  const { node, nodeApplied: _, grant: __, servedBy = node, ...rest } = reply
  const server = servedBy === undefined ? {} : { node: servedBy, servedBy }
  return viewOf(reply, { ...rest, ...server, forwarded: null, index: null, token: null })
}

/**
 * Returns a secondary's view of a reply that the primary served, without the fields that refer to the primary's log.
 */
export function withoutPrimary(reply: ReplyRecord): ReplyRecord {
  const { applied: _, epoch: __, required: ___, ...rest } = reply
  return viewOf(reply, { ...rest, lastWritten: NO_INDEX })
}
