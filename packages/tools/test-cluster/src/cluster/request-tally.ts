/** Counts the requests of a live cluster, and those that lag affected, from the records of its nodes. */

import type { LagNote } from '@fourtwelve/live'
import {
  DIALECTS,
  isBehind,
  readAccess,
  seconds,
  StaleReads,
  type CallRecord,
  type Dialect,
  type HistoryRecord,
  type NodeId,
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
  /** The 403s of standbys that the active node would not have returned. They do not also count as `stale`. */
  readonly denied: number
  /** The 403s that lag may have caused, but that no active node could judge. */
  readonly unjudged: number
}

/** A request that got another response because of lag. Requests that differ only in time and node are listed once. */
export interface AffectedRequest {
  /** The position among all requests, from 1. */
  readonly number: number
  /** The microseconds since the first request. */
  readonly sentAt: number
  readonly node: NodeId
  readonly method: string
  readonly path: string
  readonly status: number
  readonly effect: 'rejected' | 'stale' | 'denied'
  readonly hasRootToken: boolean
  readonly times: number
}

export interface RequestTally {
  add(records: readonly HistoryRecord[]): void
  addNote(note: LagNote): void
  /** Call this after a reset, because the new cluster has none of the earlier writes. */
  forgetWrites(): void
  count(): RequestCounts
  /** Returns the first `AFFECTED_MAX` different requests, in the order in which they were sent. */
  listAffected(): readonly AffectedRequest[]
}

/**
 * `add` does not yet count the records that are this close to the newest. Each node sends its own records, so a write's
 * record can arrive after that of a later read.
 */
const REORDER_TIME = seconds(2)
/** The most calls that are remembered until their reply. The oldest, which never got one, are forgotten first. */
const REMEMBERED_MAX = 100_000
const SORTED_AT_ONCE = 20_000
const AFFECTED_MAX = 5

export function createRequestTally(dialect: Dialect = DIALECTS.vault): RequestTally {
  const counts = {
    requests: 0,
    rejected: 0,
    tokenWrites: 0,
    rejectedWrites: 0,
    stale: 0,
    forwarded: 0,
    denied: 0,
    unjudged: 0,
  }
  const calls = new Map<number, { readonly call: CallRecord; readonly number: number }>()
  const withRootToken = new Map<number, true>()
  const denialCauses = new Map<number, Extract<LagNote, { kind: 'denial' }>['cause']>()
  const affected = new Map<string, AffectedRequest>()
  let firstSentAt: number | null = null
  const staleReads = new StaleReads()
  let pending: HistoryRecord[] = []
  let sortAt = SORTED_AT_ONCE

  const addAffected = (request: Omit<AffectedRequest, 'times'>): void => {
    const key = [request.method, request.status, request.effect, request.hasRootToken, request.path].join(' ')
    const first = affected.get(key)
    if (first !== undefined) affected.set(key, { ...first, times: first.times + 1 })
    else if (affected.size < AFFECTED_MAX) affected.set(key, { ...request, times: 1 })
  }
  const findEffect = (call: CallRecord, reply: ReplyRecord): AffectedRequest['effect'] | null => {
    if (isBehind(reply)) return 'rejected'
    // A 403 is not judged by the keys that it read, because the active node may deny the request, too.
    if (reply.status === 403) return denialCauses.get(reply.id) === 'lag' ? 'denied' : null
    return staleReads.add(readAccess(call, reply), reply.status, call.t, reply.t) ? 'stale' : null
  }
  const countReply = (reply: ReplyRecord): void => {
    const { id, status } = reply
    const open = calls.get(id)
    if (open === undefined) return
    const { call, number } = open
    const effect = findEffect(call, reply)
    if (effect !== null) {
      counts[effect] += 1
      const { node, method, path, t } = call
      const sentAt = t - (firstSentAt ?? t)
      addAffected({ number, sentAt, node, method, path, status, effect, hasRootToken: withRootToken.has(id) })
    }
    if (denialCauses.get(id) === 'unknown') counts.unjudged += 1
    for (const byId of [calls, withRootToken, denialCauses]) byId.delete(id)
    if (
      !isRead(call.method) &&
      (dialect.newToken === 'behind' ? call.token.type === 'service' : call.index.length > 0)
    ) {
      counts.tokenWrites += 1
      counts.rejectedWrites += Number(isBehind(reply))
    }
    if (isForwardedForLag(reply)) counts.forwarded += 1
  }
  const countRecord = (record: HistoryRecord): void => {
    if (record.kind === 'renumber') staleReads.clear()
    if (record.kind === 'reply') countReply(record)
    if (record.kind !== 'call' || record.path === 'sys/health') return
    counts.requests += 1
    firstSentAt ??= record.t
    remember(calls, record.id, { call: record, number: counts.requests })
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
    addNote(note) {
      if (note.kind === 'root-token') remember(withRootToken, note.id, true)
      // The active node's verdict can arrive before the standby's note, because they come from different threads.
      else if (note.cause !== 'unknown' || !denialCauses.has(note.id)) remember(denialCauses, note.id, note.cause)
    },
    forgetWrites() {
      countSettled(0)
      staleReads.clear()
    },
    count() {
      countSettled(0)
      return { ...counts }
    },
    listAffected() {
      countSettled(0)
      return [...affected.values()].toSorted((a, b) => a.number - b.number)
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
