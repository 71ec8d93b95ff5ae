/**
 * Builds a recording of each live cluster from the event stream that the console receives. The stream starts in the
 * middle of a cluster's history.
 */

import { activeNode, partOfCluster, type ClusterStatus } from '@fourtwelve/runtime-contract'
import {
  clusterOf,
  ONLY_CLUSTER,
  type ClusterName,
  type HistoryRecord,
  type NodeId,
  type RunRecord,
} from '@fourtwelve/protocol'
import { createRecorder, type Recorder, type RecordingStart } from '../recording/recorder.ts'
import type { Recording } from '../recording/recording.ts'

export interface Feed {
  /** The names of the clusters. There is more than one with performance replication. */
  readonly clusters: readonly ClusterName[]
  /**
   * Adds the history records of one event, in order. `status` is the status of the clusters at about the time of the
   * event.
   */
  add(records: readonly HistoryRecord[], status: ClusterStatus): void
  /** Returns the recording of the given cluster, or of the first cluster by default. */
  recording(cluster?: ClusterName): Recording
  /** Returns the `run` record that describes the current run, or null before the first event. */
  run(): RunRecord | null
}

export function createFeed(status: ClusterStatus): Feed {
  const clusters = [...new Set(status.nodes.map(({ node }) => clusterOf(node)))]
  const feeds = new Map(clusters.map((name) => [name, createClusterFeed(partOfCluster(status, name))]))
  let run: RunRecord | null = null
  return {
    clusters,
    add(records, now) {
      run = records.find((record) => record.kind === 'run') ?? run
      for (const [name, feed] of feeds) {
        const own = records.flatMap((record) => recordIn(record, name, name === clusters[0]))
        feed.add(own, partOfCluster(now, name))
      }
    },
    recording(cluster = clusters[0] ?? ONLY_CLUSTER) {
      const feed = feeds.get(cluster)
      if (feed === undefined) throw new Error(`there is no cluster ${cluster}`)
      return feed.recording()
    },
    run: () => run,
  }
}

/**
 * Returns the record as it applies to one cluster, or nothing if it is about another cluster. A `renumber` record,
 * which restarts the log at index 1, applies only to the first cluster.
 */
function recordIn(record: HistoryRecord, cluster: ClusterName, isFirst: boolean): readonly HistoryRecord[] {
  const isOwn = (node: NodeId): boolean => clusterOf(node) === cluster
  if (record.kind === 'run') return [{ ...record, nodes: record.nodes.filter(isOwn) }]
  if (record.kind === 'renumber') return isFirst ? [record] : []
  return 'node' in record && !isOwn(record.node) ? [] : [record]
}

function createClusterFeed(status: ClusterStatus): Pick<Feed, 'add' | 'recording'> {
  let recorder: Recorder = createRecorder({ start: startOf([], status) })
  let run: RunRecord | null = null
  return {
    add(records, now) {
      for (const record of records) {
        if (record.kind === 'run') {
          run = record
          recorder = createRecorder({ start: startOf(records, now) })
        }
        // The cluster's log restarts at index 1, so start a new recording. That keeps the displayed indexes equal to
        // those of `ctl status`.
        if (record.kind === 'renumber') {
          recorder = createRecorder({ start: { ...startOf([], now), written: 0, applied: [] } })
          if (run !== null) recorder.observe(run)
        } else recorder.observe(record)
      }
    },
    recording: () => recorder.recording(),
  }
}

/**
 * Returns the state of the cluster just before the first of the records: its active node, its last written index, and
 * the applied index of each node. Each value is derived from the first record that changes it. If no record does, the
 * value has not changed, and is taken from the current status.
 */
function startOf(records: readonly HistoryRecord[], { nodes }: ClusterStatus): RecordingStart {
  const active = activeNode(nodes)
  const entry = records.find((record) => record.kind === 'entry')
  const positionOf = (node: NodeId, applied: number | null): number => {
    const first = records.find(
      (record) => (record.kind === 'apply' || record.kind === 'recover') && record.node === node,
    )
    return first?.kind === 'apply' ? first.from : first?.kind === 'recover' ? first.index : (applied ?? 0)
  }
  return {
    nodes: nodes.map(({ node }) => node),
    active: entry?.node ?? active,
    written: entry === undefined ? (nodes.find(({ node }) => node === active)?.persisted ?? 0) : entry.index - 1,
    applied: nodes.map(({ node, applied }) => [node, positionOf(node, applied)]),
  }
}
