/**
 * Who leads, according to the history.
 * Invariants:
 * - The node that writes the first entry of a log leads without a `lead` record: this is how a cluster is bootstrapped.
 *   Any other leadership without that record is a violation.
 * - Several may exist at once: a former leader writes in its old term until it hears of a higher one, and a paused node
 *   may count its votes late.
 */

import type {
  CommitRecord,
  EntryRecord,
  HistoryRecord,
  LeadRecord,
  Micros,
  NodeId,
  RecoverRecord,
  ResignRecord,
  Term,
} from '@fourtwelve/protocol'

/** The number of recent leaderships that are kept, which is many more than exist at once. */
const LEADERSHIPS_MAX = 256

export interface Leadership {
  readonly node: NodeId
  readonly term: Term
  readonly since: Micros
  /** The index of the last entry that this leader inherited. */
  readonly base: number
  /** When this leader appended its second entry, or null if it has not. In Vault, that entry takes the lock. */
  lockedAt: Micros | null
  readonly hasLedBefore: boolean
  /** The record that began this leadership: the `lead` record, or the leader's first entry if there is none. */
  readonly record: LeadRecord | EntryRecord
  /**
   * The record in which the leader resigned, restarted or was elected again. It is null while the leader may still
   * write.
   */
  ended: ResignRecord | RecoverRecord | LeadRecord | EntryRecord | null
}

/** A violation of the rule that at most one node leads a term, and that only this node writes in it. */
export type LeaderViolation =
  /** Another node, `first`, was already elected in this term. */
  | { readonly kind: 'two-leaders'; readonly record: LeadRecord; readonly first: Leadership }
  /** The node has led this term or a higher one before. */
  | { readonly kind: 'term-not-increased'; readonly record: LeadRecord; readonly before: Leadership }
  | { readonly kind: 'never-elected'; readonly record: EntryRecord | CommitRecord }
  /** Another node leads the term of this entry. */
  | { readonly kind: 'wrong-leader'; readonly record: EntryRecord; readonly leader: Leadership }
  | { readonly kind: 'leadership-ended'; readonly record: EntryRecord | CommitRecord; readonly leadership: Leadership }

export class Leaderships {
  readonly #all: Leadership[] = []
  /** The latest leadership of each node. */
  readonly #last = new Map<NodeId, Leadership>()
  #newest: Leadership | null = null

  observe(record: HistoryRecord): LeaderViolation | null {
    switch (record.kind) {
      case 'entry':
        return this.#entry(record)
      case 'commit':
        return this.#commit(record)
      case 'lead':
        return this.#lead(record)
      case 'resign':
        return this.#end(record.node, record.term, record)
      case 'recover':
        return this.#end(record.node, null, record)
      case 'renumber':
        this.#all.length = 0
        this.#last.clear()
        this.#newest = null
        return null
      case 'run':
      case 'call':
      case 'reply':
      case 'apply':
      case 'final-state':
      case 'fault':
        return null
    }
  }

  /** The leadership with the highest term, even if it has ended. */
  get newest(): Leadership | null {
    return this.#newest
  }

  /** The leadership in which a node may write now; null for a follower. */
  current(node: NodeId): Leadership | null {
    const last = this.#last.get(node)
    return last === undefined || last.ended !== null ? null : last
  }

  #entry(record: EntryRecord): LeaderViolation | null {
    const last = this.#last.get(record.node)
    if (last?.term === record.term && record.index > last.base + 1) last.lockedAt ??= record.t
    if (last?.term === record.term)
      return last.ended === null ? null : { kind: 'leadership-ended', record, leadership: last }
    const leader = this.#ofTerm(record.term)
    if (leader !== undefined) {
      if (leader.node !== record.node) return { kind: 'wrong-leader', record, leader }
      return { kind: 'leadership-ended', record, leadership: leader }
    }
    const isBootstrap = this.#newest === null
    this.#begin(record, record.index - 1)
    return isBootstrap ? null : { kind: 'never-elected', record }
  }

  #commit(record: CommitRecord): LeaderViolation | null {
    const last = this.#last.get(record.node)
    if (last === undefined) return { kind: 'never-elected', record }
    return last.ended === null ? null : { kind: 'leadership-ended', record, leadership: last }
  }

  #lead(record: LeadRecord): LeaderViolation | null {
    const first = this.#ofTerm(record.term)
    const before = this.#last.get(record.node)
    this.#begin(record, record.index)
    if (first !== undefined && first.node !== record.node) return { kind: 'two-leaders', record, first }
    return before !== undefined && before.term >= record.term ? { kind: 'term-not-increased', record, before } : null
  }

  #begin(record: LeadRecord | EntryRecord, base: number): void {
    const { node, term, t } = record
    this.#end(node, null, record)
    const hasLedBefore = this.#last.has(node)
    const leadership: Leadership = { node, term, since: t, base, lockedAt: null, hasLedBefore, record, ended: null }
    if (this.#all.length >= LEADERSHIPS_MAX) this.#all.shift()
    this.#all.push(leadership)
    this.#last.set(node, leadership)
    if (this.#newest === null || term > this.#newest.term) this.#newest = leadership
  }

  /** Ends a node's current leadership if it is in `term`, or in any term if `term` is null. */
  #end(node: NodeId, term: Term | null, record: NonNullable<Leadership['ended']>): null {
    const current = this.current(node)
    if (current !== null && (term === null || term === current.term)) current.ended = record
    return null
  }

  #ofTerm(term: Term): Leadership | undefined {
    return this.#all.find((leadership) => leadership.term === term)
  }
}
