/**
 * How far a secondary had copied its primary's log at each index of its own.
 *
 * Invariant: entries of a former leader that are lost in an election do not count.
 */

import type { EntryRecord, HistoryRecord } from '@fourtwelve/protocol'

/** At least this many recent positions are kept, which is more than a standby usually lags behind. */
const POSITIONS_KEPT = 4096

export interface PrimaryPosition {
  /** The entry in the secondary's own log. */
  readonly entry: EntryRecord
  /** The last index of the primary's log that the secondary had copied with `entry`. */
  readonly primaryIndex: number
}

export class PrimaryPositions {
  #positions: PrimaryPosition[] = []
  #isComplete = true
  #term = 0

  observe(record: HistoryRecord): void {
    if (record.kind === 'renumber') {
      this.#positions = []
      this.#isComplete = true
      this.#term = 0
    }
    if (record.kind === 'lead' && record.term >= this.#term) {
      this.#term = record.term
      this.#positions = this.#positions.filter(({ entry }) => entry.index <= record.index)
    }
    if (record.kind !== 'entry' || record.primaryIndex === undefined || record.term < this.#term) return
    this.#term = record.term
    if (this.#positions.length >= 2 * POSITIONS_KEPT) {
      this.#positions = this.#positions.slice(POSITIONS_KEPT)
      this.#isComplete = false
    }
    this.#positions.push({ entry: record, primaryIndex: record.primaryIndex })
  }

  /** Whether the cluster's current log has no entry that was copied from a primary. */
  get isEmpty(): boolean {
    return this.#positions.length === 0 && this.#isComplete
  }

  /** The last position at an index of the secondary's log. Undefined if there is none, or it is no longer known. */
  at(index: number): PrimaryPosition | undefined {
    return this.#positions.findLast(({ entry }) => entry.index <= index)
  }

  /** Returns the positions whose index in the secondary's log is above `after` and at most `through`. */
  between(after: number, through: number): readonly PrimaryPosition[] {
    const from = this.#positions.findLastIndex(({ entry }) => entry.index <= after) + 1
    const to = this.#positions.findLastIndex(({ entry }) => entry.index <= through) + 1
    return this.#positions.slice(from, to)
  }
}
