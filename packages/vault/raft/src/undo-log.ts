/**
 * The values that uncommitted entries have replaced. A leader applies entries before they are committed, and restores
 * these when it steps down.
 */

import { walIndex, type StoredValue, type WalIndex } from '@fourtwelve/protocol'
import { Queue } from './queue.ts'
import type { KeyChange } from './state-machine.ts'

interface Step {
  readonly index: WalIndex
  /** The chain of digests before the entry. */
  readonly chain: number
  readonly key: string
  readonly before: StoredValue | null
}

/** The state before all uncommitted entries. */
interface Rollback {
  readonly index: WalIndex
  readonly chain: number
  /** The changes that restore the state, to be applied in this order. The newest write is undone first. */
  readonly changes: readonly KeyChange[]
}

export class UndoLog {
  readonly #steps = new Queue<Step>()

  record(index: WalIndex, chain: number, key: string, before: StoredValue | null): void {
    this.#steps.push({ index, chain, key, before })
  }

  /** Forgets the entries up to `through`, because committed entries are never undone. */
  commit(through: WalIndex): void {
    while ((this.#steps.peek()?.index ?? Number.POSITIVE_INFINITY) <= through) this.#steps.take()
  }

  /** Returns the changes that would undo all uncommitted entries, or null if there are none. */
  rollback(): Rollback | null {
    const oldest = this.#steps.peek()
    if (oldest === undefined) return null
    const changes = this.#steps
      .toArray()
      .reverse()
      .map(({ key, before }) => ({ key, value: before }))
    return { index: walIndex(oldest.index - 1), chain: oldest.chain, changes }
  }

  clear(): void {
    this.#steps.clear()
  }
}
