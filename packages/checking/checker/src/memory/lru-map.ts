/**
 * A map that removes the least recently used keys. It keeps at least `capacity` keys, and at most twice as many.
 * It removes a whole generation at once, because removing single keys would cost as much as the invariants.
 */

export class LruMap<Key, Value> {
  readonly #capacity: number
  #fresh = new Map<Key, Value>()
  #older = new Map<Key, Value>()
  #rounds = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  set(key: Key, value: Value): void {
    if (this.#fresh.size >= this.#capacity && !this.#fresh.has(key)) {
      this.#older = this.#fresh
      this.#fresh = new Map()
      this.#rounds++
    }
    this.#fresh.set(key, value)
  }

  /** Whether it is certain that no key was ever removed. */
  get isComplete(): boolean {
    return this.#rounds < 2
  }

  /**
   * A counter that increases whenever keys may have been evicted. A caller that caches a value must then look it up
   * again.
   */
  get rounds(): number {
    return this.#rounds
  }

  /** Returns a key's value, and marks the key as recently used. */
  get(key: Key): Value | undefined {
    const fresh = this.#fresh.get(key)
    if (fresh !== undefined) return fresh
    const older = this.#older.get(key)
    if (older !== undefined) this.set(key, older)
    return older
  }
}
