/**
 * Records when entries were committed, so that a follower that reconnects measures the lag of each entry from its own
 * commit. Followers keep the times too, because any of them can become the leader.
 *
 * Invariant: indexes rise, and at most COMMIT_TIMES_MAX times are kept.
 */

import { micros, type Micros, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { assert } from './assert.ts'
import { Queue } from './queue.ts'

interface CommitTime {
  readonly through: WalIndex
  /** Everything up to `through` was committed at this monotonic time. */
  readonly at: Micros
}

/**
 * Limits the commit times that a node keeps, and thus the messages to a follower that reconnects. With the default
 * length of the log, a follower that has missed more commits needs a snapshot anyway.
 */
export const COMMIT_TIMES_MAX = 16_384

export class CommitTimes {
  readonly #times = new Queue<CommitTime>()

  add(time: CommitTime): void {
    assert(time.through > (this.#times.peekLast()?.through ?? 0), 'the commit index only rises')
    this.#times.push(time)
    if (this.#times.length > COMMIT_TIMES_MAX) this.#times.take()
  }

  /**
   * Adds entries whose commit time was lost in a failover or a restart, and uses the time of their write instead. The
   * writer's clock may have been skewed, so that time is kept between the previous commit and `now`.
   */
  estimate(entries: readonly WalEntry[], now: Micros): void {
    for (const [position, { index, time }] of entries.entries()) {
      if (entries[position + 1]?.time === time) continue
      const earliest = this.#times.peekLast()?.at ?? 0
      this.add({ through: index, at: micros(Math.min(now, Math.max(earliest, time))) })
    }
  }

  /** Returns the commits beyond an index, oldest first. */
  listAfter(index: WalIndex): readonly CommitTime[] {
    return this.#times.listLastWhile(({ through }) => through > index)
  }
}
