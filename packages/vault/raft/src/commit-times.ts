/**
 * Records when a leader committed its entries. A follower that reconnects measures its lag from each of these times,
 * instead of from the latest one.
 *
 * Invariants:
 * - Indexes rise, and times never fall.
 * - At most COMMIT_TIMES_MAX are kept. Beyond that, commits close in time are merged into the latest of them. Their
 * times are then too late by less than 2 / MERGE_RESOLUTION of the period, and never too early.
 */

import type { Micros, WalIndex } from '@fourtwelve/protocol'
import { assert } from './assert.ts'

interface CommitTime {
  readonly through: WalIndex
  /** When everything up to `through` was committed, in the leader's monotonic time. */
  readonly at: Micros
  /** The last entry sent before this commit was announced. A follower that has a later one knows of the commit. */
  readonly sentIndex: WalIndex
}

/** Limits the commit times that a leader keeps, and thus the messages that it sends to a follower that reconnects. */
export const COMMIT_TIMES_MAX = 1_024
const MERGE_RESOLUTION: number = COMMIT_TIMES_MAX / 2

export class CommitTimes {
  #times: CommitTime[] = []

  add(time: CommitTime): void {
    assert(time.through > (this.#times.at(-1)?.through ?? 0), 'the commit index only rises')
    this.#times.push(time)
    if (this.#times.length > COMMIT_TIMES_MAX) this.#merge()
  }

  /** Removes the commits that all followers know of, given that each has the log up to `matchIndex`. */
  compact(matchIndex: WalIndex): void {
    let received = 0
    while ((this.#times[received]?.sentIndex ?? matchIndex) < matchIndex) received += 1
    if (received > 0) this.#times.splice(0, received)
  }

  /** Returns the commits that a follower with the log up to `matchIndex` may have missed, oldest first. */
  missedBy(matchIndex: WalIndex): readonly CommitTime[] {
    return this.#times.filter(({ sentIndex }) => sentIndex >= matchIndex)
  }

  clear(): void {
    this.#times = []
  }

  /** Keeps the last commit of each slice of time. */
  #merge(): void {
    const period = (this.#times.at(-1)?.at ?? 0) - (this.#times[0]?.at ?? 0)
    // The length of a slice is a power of two, so that a slice of an earlier merge never spans two later slices.
    let slice = 1
    while (slice * MERGE_RESOLUTION < period) slice *= 2
    const sliceOf = (time: CommitTime | undefined): number => (time === undefined ? -1 : Math.floor(time.at / slice))
    this.#times = this.#times.filter((time, at, all) => sliceOf(time) !== sliceOf(all[at + 1]))
  }
}
