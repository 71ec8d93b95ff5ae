/** The state machine to which the log is applied. Raft calls it synchronously, so the effects of both stay in order. */

import type { StoredValue, WalEntry, WalIndex } from '@fourtwelve/protocol'

export interface KeyChange {
  readonly key: string
  readonly value: StoredValue | null
}

/** Each method gets the `turn` (the context of one event) that Raft itself was called with. */
export interface StateMachine<Turn> {
  /** Applies a change of an entry, or undoes one. Returns the value before; null for none. */
  apply(turn: Turn, change: KeyChange): StoredValue | null
  /** Returns all keys and values, for a snapshot. */
  entries(turn: Turn): Iterable<readonly [string, StoredValue]>
  /** Replaces all keys and values. */
  restore(turn: Turn, values: Iterable<readonly [string, StoredValue]>): void
  /** Returns whether this node may become the leader. The node votes and acknowledges entries in any case. */
  canCampaign(turn: Turn): boolean

  /**
   * Called after Raft has tried to apply entries, and after a rollback, so `entries` may be empty. `propose` does not
   * call it.
   */
  onApplied(turn: Turn, entries: readonly WalEntry[]): void
  /** Called on the leader when everything up to `through` is committed. */
  onCommitted(turn: Turn, through: WalIndex): void
  /** This node has applied its whole log. The state machine must propose the first entry of the new term. */
  onBecameLeader(turn: Turn): void
  /** Called before uncommitted entries are undone. */
  onSteppedDown(turn: Turn): void
  onLeaderFound(turn: Turn): void
  /**
   * The leader is disconnected, silent or replaced, so it may never answer what it was sent. Called before `leader`
   * changes.
   */
  onLeaderLost(turn: Turn): void
}
