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
  /** Whether the job has sent only reads, and none of them has written to the WAL. */
  readonly hasOnlyRead: boolean
  /** Whether the job has got a stale value or a 403 due to lag, and has not repeated that request right away. */
  readonly isStale: boolean
  /** The job has got a stale value, whether or not it has repeated that read. */
  readonly hasReadStale: boolean
  /** A request such as `GET secret/data/app` that a lagging node has rejected, and that the job gave up on, or null. */
  readonly abandoned: string | null
  /** Whether a request has got a stale value, or an error due to lag. */
  readonly isAffected: boolean
  /** Whether a request has reached a node that was behind, even if that had no effect. */
  readonly hasMetLag: boolean
}

export interface TrafficCounter {
  readonly watchRecords: (records: readonly HistoryRecord[]) => void
  readonly onLagNote: (note: LagNote) => void
  /** Returns the traffic since the last call. The cluster's records must have been collected. */
  take(): JobTraffic
}

/** `n0` is the active node at the start of every run, because the cluster is restored from a backup before each. */
const ACTIVE = nodeId(0)
/** At most this many different rejected requests are remembered for one job. */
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
    // A stale read does not count if the next request repeats it, because the program is then polling for its write.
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
        hasReadStale: stale > 0,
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
