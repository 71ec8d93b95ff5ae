/**
 * The commits that a standby knows of and may not apply yet, in log order, each with its due time.
 * Invariant: indexes increase, commit times and due times never decrease; at most MAX_PENDING_COMMITS wait.
 */

import { micros, NO_INDEX, walIndex, type Micros, type WalIndex } from '@fourtwelve/protocol'

export interface PendingCommit {
  /** The last index that this commit covers. Its first index follows the previous commit's `through`. */
  readonly through: WalIndex
  readonly commitTime: Micros
  readonly due: Micros
}

/** The maximum number of commits that wait on one link. If there are more, adjacent commits are merged. */
export const MAX_PENDING_COMMITS = 16_384
/** Merging cuts the time span of the queue into slices that are at least that span divided by this number. */
export const MERGE_RESOLUTION: number = MAX_PENDING_COMMITS / 4

export class PendingCommits {
  #items: PendingCommit[] = []
  /**
   * The position of the first item that is still waiting. Earlier items are removed in bulk, because each removal moves
   * all other items.
   */
  #head = 0

  get size(): number {
    return this.#items.length - this.#head
  }

  /** Adds the newest commit. If it would be due before the one ahead of it, it gets the due time of that one. */
  push(through: WalIndex, commitTime: Micros, due: Micros): void {
    const last = this.size === 0 ? undefined : this.#items.at(-1)
    const added: PendingCommit =
      last === undefined
        ? { through, commitTime, due }
        : { through, commitTime: later(commitTime, last.commitTime), due: later(due, last.due) }
    if (last !== undefined && last.due === added.due && last.commitTime === added.commitTime) this.#items.pop()
    this.#items.push(added)
    if (this.size > MAX_PENDING_COMMITS) this.#merge()
  }

  /**
   * Removes what is due at `now`, up to the index `limit`. Returns its highest index, or NO_INDEX. A commit that
   * reaches beyond the limit stays, so that its other entries keep their commit time.
   */
  takeDue(now: Micros, limit: number = Infinity): WalIndex {
    let taken = NO_INDEX
    for (let item = this.#items[this.#head]; item !== undefined && item.due <= now; item = this.#items[this.#head]) {
      if (item.through > limit) return walIndex(limit)
      taken = item.through
      this.#head++
    }
    if (this.#head > MAX_PENDING_COMMITS || (this.#head > 0 && this.size === 0)) this.#cutTaken()
    return taken
  }

  firstDue(): Micros | null {
    return this.#items[this.#head]?.due ?? null
  }

  /** Makes everything due at `now` that would be due later. */
  hasten(now: Micros): void {
    // Due times never decrease, so the search from the end stops at the first that is not later.
    for (let at = this.#items.length - 1; at >= this.#head; at--) {
      const item = this.#items[at]
      if (item === undefined || item.due <= now) return
      this.#items[at] = { ...item, due: now }
    }
  }

  /** Empties the queue. For each commit time, returns the last item, which covers the others. */
  drain(): readonly PendingCommit[] {
    const all = this.#items.slice(this.#head)
    this.#items = []
    this.#head = 0
    return all.filter((item, at) => all[at + 1]?.commitTime !== item.commitTime)
  }

  /**
   * Shrinks the queue to about half or less. Time is cut into slices, and if adjacent commits are in the same slice by
   * both commit time and due time, only the later one is kept. An entry may therefore be applied late, by less than 2 /
   * MERGE_RESOLUTION of the queue's time span, but never early.
   */
  #merge(): void {
    this.#cutTaken()
    const first = this.#items[0]
    const last = this.#items.at(-1)
    if (first === undefined || last === undefined) return
    const dueSlice = sliceOf(last.due - first.due)
    const commitSlice = sliceOf(last.commitTime - first.commitTime)
    // Neither slice number decreases along the queue, so there are little more than 2 * MERGE_RESOLUTION pairs of them.
    this.#items = this.#items.filter((item, at, all) => {
      const next = all[at + 1]
      return (
        next === undefined ||
        Math.floor(item.due / dueSlice) !== Math.floor(next.due / dueSlice) ||
        Math.floor(item.commitTime / commitSlice) !== Math.floor(next.commitTime / commitSlice)
      )
    })
  }

  #cutTaken(): void {
    this.#items = this.#items.slice(this.#head)
    this.#head = 0
  }
}

/**
 * The length of the slices for a time span. It is a power of two, so that slices of a later merge contain whole slices
 * of an earlier one. Otherwise each merge would delay an entry a little more.
 */
function sliceOf(span: number): number {
  let slice = 1
  while (slice * MERGE_RESOLUTION < span) slice *= 2
  return slice
}

const later = (a: Micros, b: Micros): Micros => micros(Math.max(a, b))
