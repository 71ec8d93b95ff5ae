/**
 * A turn is the handling of one event. It holds what the Raft functions read, and collects their effects.
 *
 * Invariant: entries proposed in a turn are persisted together, before anything that is sent after them.
 */

import { walIndex, type Micros, type NodeId, type Term, type WalEntry, type WalIndex } from '@fourtwelve/protocol'
import { assert } from './assert.ts'
import type { Snapshot } from './log.ts'
import type { RaftMessage } from './messages.ts'
import type { StateMachine } from './state-machine.ts'
import type { HardState, RaftState } from './state.ts'

/** What the runtime does for a Raft node, in this order. */
export type RaftEffect =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: RaftMessage }
  /** Persist entries, then call `persisted`. The leader has written them, or a follower has received them. */
  | { readonly kind: 'append'; readonly origin: 'written' | 'received'; readonly entries: readonly WalEntry[] }
  /** Persist a snapshot in place of the log, then call `persisted` with its index. */
  | { readonly kind: 'install'; readonly snapshot: Snapshot }
  /** Remove the entries after `after`. Do not call `persisted` for any of them that are still being written. */
  | { readonly kind: 'truncate'; readonly after: WalIndex }
  /** Persist this before the next effect. */
  | { readonly kind: 'hard-state'; readonly hardState: HardState }
  /** This node leads from now on. Its entries follow `index`. */
  | { readonly kind: 'lead'; readonly term: Term; readonly index: WalIndex }
  /** This node no longer leads, and has undone everything after `index`. */
  | { readonly kind: 'resign'; readonly term: Term; readonly index: WalIndex; readonly chain: number }
  /** This node follows a new leader, so the replication lag of the link from that leader now applies. */
  | { readonly kind: 'follow'; readonly leader: NodeId }
  /** This node, as the leader, has committed everything up to `through`. */
  | { readonly kind: 'committed'; readonly through: WalIndex }
  /**
   * A follower has learned that the entries up to `through` were committed at `commitTime`. Call `release` after the
   * lag.
   */
  | { readonly kind: 'commit-known'; readonly through: WalIndex; readonly commitTime: Micros }
  /** The entries after `from`, up to `through`, are applied. */
  | { readonly kind: 'applied'; readonly from: WalIndex; readonly through: WalIndex; readonly chain: number }

/** A list that takes Raft's effects, and may hold others. */
interface EffectList {
  readonly length: number
  push(...effects: RaftEffect[]): number
  splice(start: number, deleteCount: number, ...effects: RaftEffect[]): unknown
}

export interface RaftTurn {
  readonly raft: RaftState
  readonly machine: StateMachine<this>
  readonly monotonicNow: Micros
  readonly effects: EffectList
  /** Entries proposed in this turn. */
  readonly written: WalEntry[]
  /** How many of `written` are in `effects` already. */
  emitted: number
  /** The position in `effects` after the last emitted entries. Later entries are never inserted before it. */
  emittedThrough: number
}

/** Puts entries that were proposed since the last call into the effects, at `place` or behind earlier entries. */
export function emitAppend(turn: RaftTurn, place: number): void {
  const { raft, effects, written } = turn
  if (written.length === turn.emitted) return
  const entries = written.slice(turn.emitted)
  const { lastIndex, chain } = raft.log
  const from = walIndex(lastIndex - entries.length)
  assert(entries[0]?.index === from + 1, 'the entries of a turn are persisted together')
  const at = Math.max(place, turn.emittedThrough)
  turn.emitted = written.length
  turn.emittedThrough = at + 2
  effects.splice(
    at,
    0,
    { kind: 'append', origin: 'written', entries },
    { kind: 'applied', from, through: lastIndex, chain },
  )
}

/** Persists term and vote before anything that is sent after this. */
export const persistHardState = ({ raft: { term, votedFor }, effects }: RaftTurn): void =>
  void effects.push({ kind: 'hard-state', hardState: { term, votedFor } })
