/** Converts a secondary's log indexes to those of the primary, because the timeline shows only the primary's log. */

import { clusterOf, type ClusterName, type EntryRecord, type NodeId } from '@fourtwelve/protocol'

/** The most positions that are kept for each secondary. Beyond this, the older half is forgotten. */
const POSITIONS_MAX = 100_000

interface Position {
  readonly index: number
  readonly ofPrimary: number
}

export class PrimaryPositions {
  readonly #positions = new Map<ClusterName, Position[]>()

  /** Notes an entry of a secondary. `base` is added to the primary's index. */
  observe({ node, index, primaryIndex }: EntryRecord, base: number): void {
    if (primaryIndex === undefined) return
    const positions = this.#positions.get(clusterOf(node)) ?? []
    positions.push({ index, ofPrimary: base + primaryIndex })
    if (positions.length > POSITIONS_MAX) positions.splice(0, POSITIONS_MAX / 2)
    this.#positions.set(clusterOf(node), positions)
  }

  /** Returns the primary's index that a node has reached when it has applied its own log up to `index`. */
  at(node: NodeId, index: number): number {
    return this.#positions.get(clusterOf(node))?.findLast((position) => position.index <= index)?.ofPrimary ?? 0
  }
}
