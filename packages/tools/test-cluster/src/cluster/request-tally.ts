/** Counts the requests of a live cluster, and those that lag affected, from the records of its nodes. */

import {
  DIALECTS,
  isBehind,
  readAccess,
  seconds,
  StaleReads,
  type CallRecord,
  type Dialect,
  type HistoryRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'

export interface RequestCounts {
  /** The number of requests, except those to `sys/health`, which a load balancer sends all the time. */
  readonly requests: number
  /** Responses of a node that was behind: 412, or OpenBao's 429. */
  readonly rejected: number
  /**
   * The writes that a lagging node could reject for their service token, or on OpenBao for their index header.
   * `rejectedWrites` counts those that were rejected.
   */
  readonly tokenWrites: number
  readonly rejectedWrites: number
  /** The reads that were served by a node that had not yet applied an acknowledged write to their keys. */
  readonly stale: number
  /** Requests that a standby forwarded because it lacked their index or their token. */
  readonly forwarded: number
}

export interface RequestTally {
  add(records: readonly HistoryRecord[]): void
  /** Call this after a reset, because the new cluster has none of the earlier writes. */
  forgetWrites(): void
  count(): RequestCounts
}

/**
 * `add` does not yet count the records that are this close to the newest. Each node sends its own records, so a write's
 * record can arrive after that of a later read.
 */
const REORDER_TIME = seconds(2)
/** The most calls that are remembered until their reply. The oldest, which never got one, are forgotten first. */
const REMEMBERED_MAX = 100_000
const SORTED_AT_ONCE = 20_000

export function createRequestTally(dialect: Dialect = DIALECTS.vault): RequestTally {
  const counts = { requests: 0, rejected: 0, tokenWrites: 0, rejectedWrites: 0, stale: 0, forwarded: 0 }
  const calls = new Map<number, CallRecord>()
  const staleReads = new StaleReads()
  let pending: HistoryRecord[] = []
  let sortAt = SORTED_AT_ONCE

  const countReply = (reply: ReplyRecord): void => {
    const call = calls.get(reply.id)
    if (call === undefined) return
    calls.delete(reply.id)
    if (isBehind(reply)) counts.rejected += 1
    if (
      !isRead(call.method) &&
      (dialect.newToken === 'behind' ? call.token.type === 'service' : call.index.length > 0)
    ) {
      counts.tokenWrites += 1
      counts.rejectedWrites += Number(isBehind(reply))
    }
    if (isForwardedForLag(reply)) counts.forwarded += 1
    if (staleReads.add(readAccess(call, reply), reply.status, call.t, reply.t)) counts.stale += 1
  }
  const countRecord = (record: HistoryRecord): void => {
    if (record.kind === 'renumber') staleReads.clear()
    if (record.kind === 'reply') countReply(record)
    if (record.kind !== 'call' || record.path === 'sys/health') return
    counts.requests += 1
    remember(calls, record.id, record)
  }
  const countSettled = (margin: number): void => {
    const sorted = pending.toSorted((a, b) => a.t - b.t)
    const settled = (sorted.at(-1)?.t ?? 0) - margin
    for (const record of sorted) if (record.t <= settled) countRecord(record)
    pending = sorted.filter(({ t }) => t > settled)
    sortAt = pending.length + SORTED_AT_ONCE
  }

  return {
    add(records) {
      for (const record of records) pending.push(record)
      if (pending.length >= sortAt) countSettled(REORDER_TIME)
    },
    forgetWrites() {
      countSettled(0)
      staleReads.clear()
    },
    count() {
      countSettled(0)
      return { ...counts }
    },
  }
}

/** Whether lag caused a forward. An unknown token counts unless the active node also returned 403 for it. */
const isForwardedForLag = ({ forwarded, status }: ReplyRecord): boolean =>
  forwarded === 'new-token' || forwarded === 'inconsistent-header' || (forwarded === 'unknown-token' && status !== 403)

/** Unlike `isReadMethod`, this test leaves out HEAD, so that `tokenWrites` counts what earlier releases counted. */
const isRead = (method: string): boolean => method === 'GET' || method === 'LIST'

function remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.delete(key)
  map.set(key, value)
  const [oldest] = map.size > REMEMBERED_MAX ? map.keys() : []
  if (oldest !== undefined) map.delete(oldest)
}
