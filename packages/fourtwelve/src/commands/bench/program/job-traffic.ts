/** Counts what one run of the user's command has sent to its cluster, and what lag has done to those requests. */

import { isOfRequest } from '@fourtwelve/checker'
import type { LagNote } from '@fourtwelve/live'
import { isReadMethod, nodeId, type Dialect, type HistoryRecord } from '@fourtwelve/protocol'
import { createRequestTally } from '@fourtwelve/test-cluster'

export interface JobTraffic {
  readonly requests: number
  readonly rejections: number
  readonly forwarded: number
  readonly activeRequests: number
  readonly walEntries: number
  /** The job has sent only reads, and none of them has written to the log. */
  readonly hasOnlyRead: boolean
  /** The job has got a stale value or a 403 due to lag, and has not repeated that request as its next one. */
  readonly isStale: boolean
  /** The job has left this request, such as `GET secret/data/app`, with the response of a node that is behind. */
  readonly abandoned: string | null
  /** A request has got a stale value, or an error due to lag. */
  readonly isAffected: boolean
  /** A request has reached a node that was behind, with or without an effect. */
  readonly hasMetLag: boolean
}

export interface TrafficCounter {
  readonly watchRecords: (records: readonly HistoryRecord[]) => void
  readonly onLagNote: (note: LagNote) => void
  /** Returns the traffic since the last call. The cluster's records must have been collected. */
  take(): JobTraffic
}

/** Every run starts on a new log, whose active node is the first. */
const ACTIVE = nodeId(0)
/** A job's refused requests are remembered for up to this many paths. */
const ABANDONED_MAX = 1_000

const startCounts = (): Record<'forwarded' | 'activeRequests' | 'walEntries' | 'writes' | 'stale', number> => ({
  forwarded: 0,
  activeRequests: 0,
  walEntries: 0,
  writes: 0,
  stale: 0,
})

export function createTrafficCounter(dialect: Dialect): TrafficCounter {
  let counts = startCounts()
  let lastStale: string | null = null
  const abandoned = new Set<string>()
  const tally = createRequestTally(dialect, ({ method, path }, { node, servedBy, forwarded, status }, effect) => {
    const request = `${method} ${path}`
    const isRpc = forwarded === 'rpc' && status < 500
    counts.forwarded += Number(forwarded != null)
    counts.activeRequests += Number(node === ACTIVE || servedBy === ACTIVE || isRpc)
    counts.writes += Number(!isReadMethod(method))
    if (effect !== 'rejected') abandoned.delete(request)
    else if (abandoned.size < ABANDONED_MAX) abandoned.add(request)
    // A program that polls until it sees its write has not used the stale value.
    if (request === lastStale) counts.stale -= 1
    lastStale = effect === 'stale' || effect === 'denied' ? request : null
    if (lastStale !== null) counts.stale += 1
  })
  return {
    watchRecords(records) {
      for (const record of records) if (record.kind === 'entry' && isOfRequest(record)) counts.walEntries += 1
      tally.add(records)
    },
    onLagNote: (note) => tally.addNote(note),
    take() {
      const { requests, rejected, stale, denied, unjudged, forwarded: forwardedForLag, unchecked } = tally.count()
      const { forwarded, activeRequests, walEntries, writes } = counts
      const isAffected = rejected + stale + denied + unjudged > 0
      const traffic = {
        requests,
        rejections: rejected,
        forwarded,
        activeRequests,
        walEntries,
        hasOnlyRead: writes + walEntries === 0,
        isStale: counts.stale > 0,
        abandoned: [...abandoned][0] ?? null,
        isAffected,
        hasMetLag: isAffected || forwardedForLag + unchecked > 0,
      }
      tally.forgetRequests()
      counts = startCounts()
      lastStale = null
      abandoned.clear()
      return traffic
    },
  }
}
