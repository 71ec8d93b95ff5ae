/**
 * Appends entries to the leader's log.
 *
 * Invariant: a leader applies an entry at once and undoes it if it loses its leadership, so it sees its own uncommitted
 * writes.
 */

import {
  DIGEST_START,
  mixNumber,
  mixText,
  mixValue,
  walIndex,
  type WalEntry,
  type WalIndex,
} from '@fourtwelve/protocol'
import { applyEntry } from './apply.ts'
import { assert } from './assert.ts'
import { append } from './log.ts'
import type { RaftState } from './state.ts'
import type { RaftTurn } from './turn.ts'

/** An entry without its place in the log. */
type Proposal = Omit<WalEntry, 'term' | 'index' | 'digest'>

/** A leader with this many uncommitted entries accepts no more requests that write. */
export const UNCOMMITTED_MAX = 100_000

/**
 * Check this before proposing, so that the log of a leader without a quorum is bounded. One request may exceed the
 * limit.
 */
export const isAtUncommittedLimit = ({ role, log }: RaftState): boolean =>
  role === 'leader' && log.lastIndex - log.committed >= UNCOMMITTED_MAX

/** Appends and applies an entry. Throws on a node that does not lead. */
export function propose(turn: RaftTurn, { format, cluster, time, request, changes }: Proposal): WalIndex {
  const { raft } = turn
  const { log, term } = raft
  if (raft.role !== 'leader') throw new Error(`${raft.id} is a ${raft.role}: only the leader proposes entries`)
  assert(log.applied === log.lastIndex, 'a leader has applied its whole log')
  const index = walIndex(log.lastIndex + 1)
  let digest = mixNumber(mixNumber(mixNumber(DIGEST_START, index), term), time)
  for (const { key, value } of changes) digest = mixValue(mixText(digest, key), value)
  const entry: WalEntry = { format, cluster, term, index, time, request, changes, digest }
  append(log, entry)
  applyEntry(turn, entry)
  log.applied = index
  log.appliedTerm = term
  log.matched = index
  turn.written.push(entry)
  return index
}
