/**
 * The log of one node, and how far each stage has come: append, persist, commit, apply.
 *
 * Invariants:
 * - It holds the entries from `firstIndex` to `lastIndex`, without a gap.
 * - A follower applies an entry only after it is persisted, committed and matched. It may learn of a commit before it
 *   has the entries.
 * - A leader applies its entries when it appends them.
 */

import {
  DIGEST_START,
  micros,
  mixNumber,
  NO_INDEX,
  term,
  walIndex,
  type Micros,
  type StoredValue,
  type Term,
  type WalEntry,
  type WalIndex,
} from '@fourtwelve/protocol'
import { assert } from './assert.ts'
import { CommitTimes } from './commit-times.ts'
import { UndoLog } from './undo-log.ts'

export interface LogPosition {
  readonly index: WalIndex
  /** The term of the entry at `index`. */
  readonly term: Term
  /** The digests of all entries up to `index`, chained: nodes with the same chain have the same log. */
  readonly chain: number
}

/** The committed state at a place in the log. */
export interface Snapshot extends LogPosition {
  readonly values: readonly (readonly [string, StoredValue])[]
}

export interface Log {
  /** `entries[start]` is the entry at `firstIndex`. The elements before it are compacted. */
  entries: WalEntry[]
  start: number
  /** The index of the oldest entry that the log holds, or `lastIndex + 1` if it holds none. */
  firstIndex: WalIndex
  /** The term of the entry before `firstIndex`. */
  prevTerm: Term
  /** The last entry, persisted or not. */
  lastIndex: WalIndex
  persisted: WalIndex
  /** The last entry known to be in the leader's log too. Those after it may be a former leader's. */
  matched: WalIndex
  committed: WalIndex
  /** When `committed` was reached, on the leader. */
  committedAt: Micros
  readonly commitTimes: CommitTimes
  /** A leader keeps the values that its uncommitted entries have replaced. */
  readonly undoLog: UndoLog
  /** The last entry that no longer has to wait for the replication lag. */
  released: WalIndex
  applied: WalIndex
  /** The term of the entry at `applied`. */
  appliedTerm: Term
  /** The chained digests of all applied entries. */
  chain: number
  /** A snapshot that was received but is not applied yet. It covers the gap between `applied` and `firstIndex`. */
  pendingSnapshot: Snapshot | null
}

export const createLog = (): Log => ({
  entries: [],
  start: 0,
  firstIndex: walIndex(1),
  prevTerm: term(0),
  lastIndex: NO_INDEX,
  persisted: NO_INDEX,
  matched: NO_INDEX,
  committed: NO_INDEX,
  committedAt: micros(0),
  commitTimes: new CommitTimes(),
  undoLog: new UndoLog(),
  released: NO_INDEX,
  applied: NO_INDEX,
  appliedTerm: term(0),
  chain: DIGEST_START,
  pendingSnapshot: null,
})

/** Makes an empty log continue after `position`, for a state machine that already has the state at that position. */
export function startAfter(log: Log, { index, term: termOfIndex, chain }: LogPosition): void {
  log.firstIndex = walIndex(index + 1)
  log.prevTerm = termOfIndex
  log.lastIndex = index
  log.applied = index
  log.appliedTerm = termOfIndex
  log.chain = chain
}

/** Throws on a gap: connections keep order, so a gap is a bug. */
export function append(log: Log, entry: WalEntry): void {
  if (entry.index !== log.lastIndex + 1)
    throw new Error(`entry ${entry.index} does not follow ${log.lastIndex}: the leader must send from there`)
  assert(log.entries.length - log.start === entry.index - log.firstIndex, 'the log has no gap')
  log.entries.push(entry)
  log.lastIndex = entry.index
}

/** The entries after `after`, up to `through`; null when some of them are compacted. */
export function entriesBetween(log: Log, after: WalIndex, through: WalIndex): readonly WalEntry[] | null {
  if (after + 1 < log.firstIndex) return null
  const offset = log.start - log.firstIndex
  return log.entries.slice(offset + after + 1, offset + through + 1)
}

/** Returns the term at an index from `firstIndex - 1` to `lastIndex`, and null for any other index. */
export function termAt(log: Log, index: WalIndex): Term | null {
  if (index === log.firstIndex - 1) return log.prevTerm
  if (index < log.firstIndex || index > log.lastIndex) return null
  return log.entries[log.start + index - log.firstIndex]?.term ?? null
}

export const lastTerm = (log: Log): Term => termAt(log, log.lastIndex) ?? log.prevTerm

export const appliedPosition = ({ applied, appliedTerm, chain }: Log): LogPosition => ({
  index: applied,
  term: appliedTerm,
  chain,
})

/** Returns the last committed index up to which this node's log is known to match the leader's. */
export const knownCommitted = (log: Log): WalIndex => walIndex(Math.min(log.committed, log.matched))

/** Records commit times for the entries between the commit index and `through`, whose real times are unknown. */
export function estimateCommitTimes(log: Log, through: WalIndex, now: Micros): void {
  const after = walIndex(Math.max(log.committed, log.firstIndex - 1))
  if (through > after) log.commitTimes.estimate(entriesBetween(log, after, through) ?? [], now)
}

/** Removes the entries after `after`. Throws when one of them is known to be committed, because that is final. */
export function truncate(log: Log, after: WalIndex): void {
  const final = Math.max(knownCommitted(log), log.applied, log.firstIndex - 1)
  if (after < final) throw new Error(`cannot truncate the log after ${after}: everything up to ${final} is committed`)
  log.entries.length = log.start + after + 1 - log.firstIndex
  log.lastIndex = after
  log.persisted = walIndex(Math.min(log.persisted, after))
  log.matched = walIndex(Math.min(log.matched, after))
}

/** The array of entries is copied to drop its compacted elements only when there are at least this many. */
const COMPACTED_MAX = 1024

export function compact(log: Log, through: WalIndex): void {
  if (through < log.firstIndex) return
  log.prevTerm = termAt(log, through) ?? log.prevTerm
  log.start += through + 1 - log.firstIndex
  log.firstIndex = walIndex(through + 1)
  if (log.firstIndex > log.lastIndex) log.entries.length = 0
  else if (log.start < COMPACTED_MAX || log.start * 2 < log.entries.length) return
  else log.entries = log.entries.slice(log.start)
  log.start = 0
}

/** Replaces the log by a snapshot that is not applied yet. */
export function installSnapshot(log: Log, snapshot: Snapshot): void {
  log.pendingSnapshot = snapshot
  log.entries = []
  log.start = 0
  log.firstIndex = walIndex(snapshot.index + 1)
  log.prevTerm = snapshot.term
  log.lastIndex = snapshot.index
  log.matched = snapshot.index
  // Until the snapshot has overwritten the disk, only the applied entries are known to be persisted.
  log.persisted = walIndex(Math.min(log.persisted, log.applied))
}

export const extendChain = (chain: number, entry: WalEntry): number => mixNumber(chain, entry.digest)
