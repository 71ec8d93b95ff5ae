/** A first-in first-out queue. On average, `take` costs the same however long the queue is. */

export class Queue<T> {
  /**
   * The slot of a taken item is cleared at once, because objects that live longer cost the garbage collector far more.
   */
  #items: (T | undefined)[] = []
  #taken = 0

  get length(): number {
    return this.#items.length - this.#taken
  }

  push(item: T): void {
    this.#items.push(item)
  }

  peek(): T | undefined {
    return this.#items[this.#taken]
  }

  peekLast(): T | undefined {
    return this.#items.at(-1)
  }

  /** Returns the newest items that match, oldest first. Reads only those items. */
  listLastWhile(matches: (item: T) => boolean): T[] {
    return this.#items.slice(this.#items.findLastIndex((item) => item === undefined || !matches(item)) + 1) as T[]
  }

  toArray(): T[] {
    return this.#items.slice(this.#taken) as T[]
  }

  clear(): void {
    this.#items = []
    this.#taken = 0
  }

  /** Keeps only some items. Reads the whole queue. */
  retain(keeps: (item: T) => boolean): void {
    this.#items = this.toArray().filter(keeps)
    this.#taken = 0
  }

  take(): T | undefined {
    const item = this.#items[this.#taken]
    if (item === undefined) return undefined
    this.#items[this.#taken] = undefined
    this.#taken += 1
    if (this.#taken > 1024 && this.#taken * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#taken)
      this.#taken = 0
    }
    return item
  }
}
