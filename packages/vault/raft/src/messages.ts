/**
 * What Raft nodes send each other. Plain data, so that it can cross threads.
 *
 * Invariant: messages of one lane arrive in the order in which they were sent, or the connection is lost and both ends
 * learn of it.
 */

import type { Micros, NodeId, Term, WalEntry, WalIndex } from '@fourtwelve/protocol'
import type { Snapshot } from './log.ts'

export type RaftMessage =
  /** The leader sends entries to append after `prevIndex`, up to which both logs are known to match. */
  | {
      readonly kind: 'append'
      readonly term: Term
      readonly prevIndex: WalIndex
      readonly entries: readonly WalEntry[]
      readonly commit: WalIndex
      readonly commitTime: Micros
    }
  /** The leader announces its commit index, and the time at which it reached that index. */
  | { readonly kind: 'commit'; readonly term: Term; readonly commit: WalIndex; readonly commitTime: Micros }
  /** The leader replaces the log of a follower that needs entries which are already compacted. */
  | { readonly kind: 'snapshot'; readonly term: Term; readonly snapshot: Snapshot }
  /** On a new connection or in a new term, the leader asks a follower to describe its log. */
  | { readonly kind: 'probe'; readonly term: Term }
  /**
   * A follower reports that its log is committed up to `commit`, and lists the terms of the rest, up to `lastIndex`.
   */
  | {
      readonly kind: 'probe-response'
      readonly term: Term
      readonly lastIndex: WalIndex
      readonly commit: WalIndex
      readonly terms: readonly TermRun[]
    }
  /** A follower reports that its log up to `matchIndex` is persisted and matches the leader's. */
  | { readonly kind: 'append-response'; readonly term: Term; readonly matchIndex: WalIndex }
  /**
   * The leader sends its own monotonic time as `sentAt`, and the response returns that time. `silentFor` is the age of
   * the last heartbeat that this follower has answered.
   */
  | { readonly kind: 'heartbeat'; readonly term: Term; readonly sentAt: Micros; readonly silentFor: Micros }
  | { readonly kind: 'heartbeat-response'; readonly term: Term; readonly sentAt: Micros }
  /** A candidate asks for a vote. With `transfer`, the leader asked for the election, so voters ignore its lease. */
  | {
      readonly kind: 'vote-request'
      readonly term: Term
      readonly lastLogTerm: Term
      readonly lastLogIndex: WalIndex
      readonly preVote: boolean
      readonly transfer: boolean
    }
  | { readonly kind: 'vote-response'; readonly term: Term; readonly granted: boolean; readonly preVote: boolean }
  /** The leader asks its successor to campaign at once. `fallbacks` are its next choices. */
  | { readonly kind: 'timeout-now'; readonly term: Term; readonly fallbacks: readonly NodeId[] }
  /** A successor that cannot campaign returns the `fallbacks`, so that the former leader asks the next of them. */
  | { readonly kind: 'transfer-declined'; readonly term: Term; readonly fallbacks: readonly NodeId[] }
  /** A node answers a leader's message from an old term with the current term. */
  | { readonly kind: 'stale-term'; readonly term: Term }

export type MessageOf<K extends RaftMessage['kind']> = Extract<RaftMessage, { readonly kind: K }>

/** The entries from index `from` on have this term, up to the next run. */
export interface TermRun {
  readonly term: Term
  readonly from: WalIndex
}

/**
 * Returns the lane (an ordered channel) of a message. Heartbeats and votes have their own, so they never wait behind
 * entries.
 */
export function laneOf({ kind }: RaftMessage): 'log' | 'leadership' {
  switch (kind) {
    case 'append':
    case 'commit':
    case 'snapshot':
    case 'probe':
    case 'probe-response':
    case 'append-response':
    // `timeout-now` must arrive after the entries that were sent before it.
    case 'timeout-now':
      return 'log'
    case 'heartbeat':
    case 'heartbeat-response':
    case 'vote-request':
    case 'vote-response':
    case 'transfer-declined':
    case 'stale-term':
      return 'leadership'
  }
}
