/** Follows the records of a cluster in the order of their times, to know which nodes lack a committed write. */

import { CANARY_KEY } from '@fourtwelve/live'
import { clusterOf, type ClusterName, type EntryRecord, type HistoryRecord, type NodeId } from '@fourtwelve/protocol'

interface LogProgress {
  /** `written` is the index of the last entry that changes data. */
  written: number
  /** `committed` is the index of the last entry that changes data, but at most the log's commit index. */
  committed: number
  /** `copied` is how far a secondary has copied the log of its primary, or null if the cluster has copied nothing. */
  copied: number | null
}

const EMPTY_LOG: Readonly<LogProgress> = { written: 0, committed: 0, copied: null }

export class NodeProgress {
  readonly #logs = new Map<ClusterName, LogProgress>()
  readonly #applied = new Map<NodeId, number>()

  add(record: HistoryRecord): void {
    if (record.kind === 'apply' || record.kind === 'recover') this.#applied.set(record.node, record.index)
    else if (record.kind === 'entry') {
      const log = this.#findLog(record.node)
      if (changesData(record)) log.written = record.index
      log.copied = record.primaryIndex ?? log.copied
    } else if (record.kind === 'commit') {
      const log = this.#findLog(record.node)
      log.committed = Math.min(log.written, record.index)
    } else if (record.kind === 'renumber') {
      // The log of the first cluster starts again, so its old indexes mean nothing.
      const [first] = this.#logs.keys()
      if (first !== undefined) this.#logs.set(first, { ...EMPTY_LOG })
    }
  }

  /** Returns whether the node lacks a committed write of its own cluster, or of its primary cluster. */
  isBehind(node: NodeId): boolean {
    const own = this.#findLog(node)
    if ((this.#applied.get(node) ?? 0) < own.committed) return true
    const { copied } = own
    if (copied === null) return false
    const others = [...this.#logs.values()].filter((log) => log !== own)
    const primaries = others.filter((log) => log.copied === null)
    // If every cluster has once been a secondary, any of them may be the primary.
    return (primaries.length > 0 ? primaries : others).some(({ committed }) => copied < committed)
  }

  #findLog(node: NodeId): LogProgress {
    const cluster = clusterOf(node)
    const known = this.#logs.get(cluster)
    if (known !== undefined) return known
    const log = { ...EMPTY_LOG }
    this.#logs.set(cluster, log)
    return log
  }
}

/** An idle cluster may still write its replication canary, and a secondary also its position in the primary's log. */
const changesData = ({ key, keys, primaryIndex }: EntryRecord): boolean =>
  keys > Number(key === CANARY_KEY) + Number(primaryIndex !== undefined)
