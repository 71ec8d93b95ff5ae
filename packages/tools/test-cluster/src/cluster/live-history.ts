/**
 * The history of a live cluster.
 * Invariants:
 * - It returns the newest records, at most HISTORY_RECORDS_MAX besides the first, which describes the run.
 * - `records` returns them by time, although the records of different threads arrive in any order.
 * - A reader that follows it with `after` gets each later record once, or starts again near the end.
 */

import type { HistoryPart } from '@fourtwelve/runtime-contract'
import type { LiveCluster } from '@fourtwelve/live'
import {
  HISTORY_VERSION,
  runSettings,
  type HistoryRecord,
  type RunRecord,
  type ServerConfig,
} from '@fourtwelve/protocol'

/** This many records take about 100 MB. */
export const HISTORY_RECORDS_MAX = 200_000
/**
 * New records are merged into the bounded history when more than this many wait. Watched nodes send records without
 * being asked, and these must not pile up until someone reads the history.
 */
const ARRIVED_MAX = 50_000
/** The most records that one call of `after` returns, besides the `run` record. */
const PART_RECORDS_MAX = 5_000

export interface LiveHistory {
  /** Adds a node's records. `isCut` means that the node has dropped records before these. */
  add(records: readonly HistoryRecord[], isCut: boolean): void
  /** Starts the history of a new cluster, and deletes older records. */
  begin(cluster: LiveCluster): void
  records(): readonly HistoryRecord[]
  /** See `recordsAfter` of ClusterControl. */
  after(position: string | null): HistoryPart
}

export const clusterFields = ({
  id,
  nodes,
  clusters,
}: LiveCluster): Pick<RunRecord, 'cluster' | 'nodes' | 'clusters'> => ({
  cluster: id,
  nodes,
  ...(clusters.length === 1 ? {} : { clusters }),
})

/** If `isKept` is false, the history has only its `run` record. */
export function createLiveHistory(config: ServerConfig, isKept: boolean): LiveHistory {
  let first: RunRecord | null = null
  let kept: HistoryRecord[] = []
  /** The records that are not yet in `kept`. Each node sends its own in order, so they are sorted only when merged. */
  let arrived: HistoryRecord[] = []
  /** Before this time, a node has dropped records. A history may start in the middle, but has no gaps. */
  let completeSince = 0
  /** The number of records before those in `kept`. */
  let dropped = 0

  const keepArrived = (): void => {
    for (const record of arrived.toSorted((a, b) => a.t - b.t)) kept.push(record)
    arrived = []
    const incomplete = kept.findIndex(({ t }) => t >= completeSince)
    const surplus = Math.max(incomplete === -1 ? kept.length : incomplete, kept.length - HISTORY_RECORDS_MAX)
    dropped += surplus
    kept = surplus === 0 ? kept : kept.slice(surplus)
  }
  /**
   * Returns the index in `kept` at which a new reader starts: near the end, and after the last renumbering of the log.
   */
  const newest = (): number => {
    const start = Math.max(0, kept.length - PART_RECORDS_MAX)
    return Math.max(start, kept.findLastIndex(({ kind }) => kind === 'renumber') + 1)
  }
  /**
   * Returns the index in `kept` of a position, or null. A position consists of the run's start time and a record count.
   */
  const find = (position: string | null): number | null => {
    const [run, count] = position?.split('-') ?? []
    const at = Number(count) - dropped
    return run === String(first?.t) && at >= 0 && at <= kept.length ? at : null
  }

  return {
    add(records, isCut) {
      if (!isKept) return
      if (isCut) completeSince = Math.max(completeSince, records[0]?.t ?? 0)
      for (const record of records) arrived.push(record)
      if (arrived.length > ARRIVED_MAX) keepArrived()
    },
    begin(cluster) {
      const { clock, bootstrapRecords } = cluster
      keepArrived()
      // A cluster from a data directory has no bootstrap records: its history starts with the first record of a node.
      const start = bootstrapRecords[0]?.t ?? kept[0]?.t ?? clock()
      if (isKept) kept = [...bootstrapRecords, ...kept.filter(({ t }) => t >= start)]
      first = {
        kind: 'run',
        t: start,
        version: HISTORY_VERSION,
        scenario: 'serve',
        seed: 0,
        runtime: 'live',
        ...clusterFields(cluster),
        ...runSettings(config),
      }
    },
    records() {
      if (first === null) return []
      keepArrived()
      // Records of the cluster before a reset can arrive late.
      const { t: start } = first
      const records = kept.filter(({ t }) => t >= start)
      return [first, ...records.toSorted((a, b) => a.t - b.t)]
    },
    after(position) {
      if (first === null) throw new Error('the history has not begun')
      const { t: start } = first
      keepArrived()
      const known = find(position)
      const from = known ?? newest()
      const to = Math.min(kept.length, from + PART_RECORDS_MAX)
      const records = kept.slice(from, to).filter(({ t }) => t >= start)
      return { records: known === null ? [first, ...records] : records, position: `${start}-${dropped + to}` }
    },
  }
}
