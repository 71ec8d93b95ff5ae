/**
 * Calls that wait for a reply, by their number.
 * Lost ones wait forever, so the oldest are dropped: at most OPEN_CALLS_MAX are kept.
 */

import type { CallRecord } from '@fourtwelve/protocol'

const OPEN_CALLS_MAX = 65_536
/** The size of the ring buffer for the newest calls, which is much faster than a map. It must be a power of two. */
const RING = 1024

const emptyRing = <Open>(): (Open | undefined)[] => Array<Open | undefined>(RING).fill(undefined)

export class OpenCalls<Open extends { readonly call: CallRecord }> {
  #ring = emptyRing<Open>()
  /** Holds the older calls that a newer call has pushed out of the ring. */
  readonly #others = new Map<number, Open>()

  add(open: Open): void {
    const { id } = open.call
    // If two calls have the same number, the later one counts.
    if (this.#others.size > 0) this.#others.delete(id)
    const at = id & (RING - 1)
    const other = this.#ring[at]
    if (other !== undefined && other.call.id !== id) this.#moveOut(other)
    this.#ring[at] = open
  }

  take(id: number): Open | undefined {
    const open = this.#ring[id & (RING - 1)]
    if (open?.call.id === id) {
      this.#ring[id & (RING - 1)] = undefined
      return open
    }
    const other = this.#others.get(id)
    if (other !== undefined) this.#others.delete(id)
    return other
  }

  find(id: number): Open | undefined {
    const open = this.#ring[id & (RING - 1)]
    return open?.call.id === id ? open : this.#others.get(id)
  }

  clear(): void {
    this.#ring = emptyRing()
    this.#others.clear()
  }

  #moveOut(open: Open): void {
    if (this.#others.size >= OPEN_CALLS_MAX - RING) {
      for (const oldest of this.#others.keys()) {
        this.#others.delete(oldest)
        break
      }
    }
    this.#others.set(open.call.id, open)
  }
}
