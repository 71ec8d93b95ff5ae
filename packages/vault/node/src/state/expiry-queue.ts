/**
 * When leases expire: a binary heap by time, for the active node's timer.
 *
 * Invariant: a lease is in the queue at most once, with its stored expire time. A lease that never expires is not in
 * it.
 */

import type { Micros } from '@fourtwelve/protocol'
import type { Item } from '../storage/store.ts'

/** A lease's key as prefix and name. This takes no extra memory, because the store already holds both strings. */
type LeaseKey = Pick<Item, 'prefix' | 'name'>

interface Expiry extends LeaseKey {
  at: Micros
  /** The position of this item in the heap. */
  slot: number
}

export class ExpiryQueue {
  readonly #heap: Expiry[] = []
  readonly #byPrefix = new Map<string, Map<string, Expiry>>()

  get size(): number {
    return this.#heap.length
  }

  /** When the next lease expires; null for never. */
  next(): Micros | null {
    return this.#heap[0]?.at ?? null
  }

  /** The lease that expired first; null if none has. It stays until it is taken or set again. */
  firstExpired(now: Micros): LeaseKey | null {
    const first = this.#heap[0]
    return first === undefined || first.at > now ? null : first
  }

  /** Sets when a lease expires. Null means never, and removes the lease from the queue. */
  set(lease: LeaseKey, at: Micros | null): void {
    if (at === null) return this.take(lease)
    const known = this.#byPrefix.get(lease.prefix)?.get(lease.name)
    if (known === undefined) this.add(lease, at)
    else if (at < known.at) {
      known.at = at
      this.#rise(known)
    } else if (at > known.at) {
      known.at = at
      this.#sink(known)
    }
  }

  /** Adds a lease, which must not be in the queue yet. */
  add({ prefix, name }: LeaseKey, at: Micros): void {
    const byName = this.#byPrefix.get(prefix) ?? new Map<string, Expiry>()
    if (byName.size === 0) this.#byPrefix.set(prefix, byName)
    const added: Expiry = { prefix, name, at, slot: this.#heap.length }
    byName.set(name, added)
    this.#heap.push(added)
    this.#rise(added)
  }

  take({ prefix, name }: LeaseKey): void {
    const byName = this.#byPrefix.get(prefix)
    const taken = byName?.get(name)
    if (byName === undefined || taken === undefined) return
    byName.delete(name)
    if (byName.size === 0) this.#byPrefix.delete(prefix)
    const last = this.#heap.pop()
    if (last === undefined || last === taken) return
    last.slot = taken.slot
    this.#heap[last.slot] = last
    this.#rise(last)
    this.#sink(last)
  }

  clear(): void {
    this.#heap.length = 0
    this.#byPrefix.clear()
  }

  #rise(item: Expiry): void {
    let { slot } = item
    while (slot > 0) {
      const above = this.#heap[(slot - 1) >> 1]
      if (above === undefined || above.at <= item.at) break
      const free = above.slot
      this.#put(above, slot)
      slot = free
    }
    this.#put(item, slot)
  }

  #sink(item: Expiry): void {
    let { slot } = item
    for (;;) {
      const left = this.#heap[2 * slot + 1]
      const right = this.#heap[2 * slot + 2]
      const below = left !== undefined && right !== undefined && right.at < left.at ? right : left
      if (below === undefined || item.at <= below.at) break
      const free = below.slot
      this.#put(below, slot)
      slot = free
    }
    this.#put(item, slot)
  }

  #put(item: Expiry, slot: number): void {
    this.#heap[slot] = item
    item.slot = slot
  }
}
