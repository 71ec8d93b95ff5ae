/**
 * What the checker keeps of log entries. An index has a chain: a digest of the whole log up to it, so equal chains mean
 * equal logs. chain(0) = DIGEST_START, chain(i) = mixNumber(chain(i - 1), digest of entry i).
 *
 * Invariants:
 * - The committed chain grows at its end and never changes.
 * - A branch has no gaps. Entries that are committed are removed from it.
 */

import { DIGEST_START, mixNumber, type EntryRecord } from '@fourtwelve/protocol'
import type { Leadership } from './leaderships.ts'

/**
 * The number of recent indexes whose chain is kept, at 4 bytes each. By default, a standby gets a snapshot long before
 * it lags this far.
 */
const CHAIN_WINDOW = 262_144
const CHAIN_WINDOW_AT_START = 1024

export class CommittedChain {
  #head = 0
  /** The first index whose chain is known. */
  #start = 0
  #chains = new Uint32Array(CHAIN_WINDOW_AT_START).fill(DIGEST_START, 0, 1)

  /** The last committed index. */
  get head(): number {
    return this.#head
  }

  push(chain: number): void {
    const index = this.#head + 1
    // The ring has not wrapped around while it is still growing, so a plain copy keeps every index in its position.
    if (index >= this.#chains.length && this.#chains.length < CHAIN_WINDOW) {
      const grown = new Uint32Array(this.#chains.length * 2)
      grown.set(this.#chains)
      this.#chains = grown
    }
    this.#chains[index % this.#chains.length] = chain
    this.#head = index
  }

  /** Continues from `index`. Everything before it is unknown. */
  jumpTo(index: number, chain: number): void {
    this.#chains = new Uint32Array(CHAIN_WINDOW)
    this.#chains[index % CHAIN_WINDOW] = chain
    this.#start = index
    this.#head = index
  }

  /** Returns null for an index that is beyond the head or no longer kept. */
  chainAt(index: number): number | null {
    if (index > this.#head || index < this.#start || index <= this.#head - this.#chains.length) return null
    return this.#chains[index % this.#chains.length] ?? null
  }
}

/** A branch that still has uncommitted entries frees the chains of committed ones in batches of at least this many. */
const COMMITTED_HELD_MAX = 1024

/**
 * The log of one leader, from where it may differ from the committed log. Nodes bound their uncommitted entries
 * (`UNCOMMITTED_MAX`), which bounds a branch.
 */
export class Branch {
  readonly leadership: Leadership
  /** The last index that this branch's leader has announced as committed. */
  committed = 0
  /** Whether it was already reported that this branch lacks a committed entry. */
  isIncomplete = false
  #head: number
  /** The chains up to the head. The first `#removed` of them are committed, and no longer used. */
  #chains: number[]
  #removed = 0

  /**
   * `head` is the leader's last index when it took over. Unless `chains` is empty, it ends with the chain at that
   * index.
   */
  constructor(leadership: Leadership, head: number, chains: number[]) {
    this.leadership = leadership
    this.#head = head
    this.#chains = chains
  }

  get head(): number {
    return this.#head
  }

  /** The first index whose chain is here, not in the committed log. */
  get first(): number {
    return this.#head + 1 - (this.#chains.length - this.#removed)
  }

  /** Appends an entry; `before` is the chain at the head. */
  push(before: number, digest: number): void {
    this.#chains.push(mixNumber(before, digest))
    this.#head++
  }

  /** Returns null for an index that is not in this branch. */
  chainAt(index: number): number | null {
    if (index > this.#head || index < this.first) return null
    return this.#chains[this.#removed + index - this.first] ?? null
  }

  chainsThrough(index: number): number[] {
    return this.#chains.slice(this.#removed, this.#removed + Math.max(0, index - this.first + 1))
  }

  /** Removes what is in the committed log now. */
  removeThrough(index: number): void {
    const count = Math.min(index, this.#head) - this.first + 1
    if (count <= 0) return
    this.#removed += count
    if (this.#removed === this.#chains.length) this.#chains.length = 0
    else if (this.#removed < COMMITTED_HELD_MAX || this.#removed * 2 < this.#chains.length) return
    else this.#chains = this.#chains.slice(this.#removed)
    this.#removed = 0
  }
}

/** The number of recent entries that are kept for counterexamples. */
const ENTRIES_KEPT = 64

export class RecentEntries {
  readonly #entries: EntryRecord[] = []
  #seen = 0

  add(entry: EntryRecord): void {
    this.#entries[this.#seen++ % ENTRIES_KEPT] = entry
  }

  clear(): void {
    this.#seen = 0
  }

  /**
   * Returns the kept entries with indexes from `from` to `to`. If an index was written more than once, the last entry
   * wins.
   */
  between(from: number, to: number): readonly EntryRecord[] {
    const found = new Map<number, EntryRecord>()
    for (let at = Math.max(0, this.#seen - ENTRIES_KEPT); at < this.#seen; at++) {
      const entry = this.#entries[at % ENTRIES_KEPT]
      if (entry !== undefined && entry.index >= from && entry.index <= to) found.set(entry.index, entry)
    }
    return [...found.values()].sort((a, b) => a.index - b.index)
  }
}
