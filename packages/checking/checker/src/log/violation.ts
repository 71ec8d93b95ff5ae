/** What can be wrong with the cluster's log. The invariants turn these violations into counterexamples. */

import type { CommitRecord, EntryRecord, LeadRecord } from '@fourtwelve/protocol'
import type { Leadership, LeaderViolation } from './leaderships.ts'

export type LogViolation =
  | LeaderViolation
  /** The entry does not follow the last one of its leadership. */
  | { readonly kind: 'not-next'; readonly record: EntryRecord; readonly head: number }
  /** An earlier leader has committed this index. */
  | { readonly kind: 'overwrites-committed'; readonly record: EntryRecord; readonly committed: number }
  /** The leader has committed an index beyond the end of its log. */
  | { readonly kind: 'commit-beyond-end'; readonly record: CommitRecord; readonly head: number }
  /** A new leader's last index differs from the last index that it has applied. */
  | { readonly kind: 'not-applied'; readonly record: LeadRecord; readonly applied: number }
  /** Two leaders have committed different logs: they differ at `index`. */
  | {
      readonly kind: 'conflicting-commit'
      readonly record: CommitRecord
      readonly index: number
      readonly leadership: Leadership
    }
  /**
   * A leader lacks the entry at `index`, which an earlier one has committed, before this leader was elected or later.
   */
  | {
      readonly kind: 'lacks-committed'
      readonly record: LeadRecord | CommitRecord
      readonly leadership: Leadership
      readonly index: number
    }

/** Whether the log is unknown after this violation. */
export function breaksLog({ kind }: LogViolation): boolean {
  switch (kind) {
    case 'not-next':
    case 'overwrites-committed':
    case 'commit-beyond-end':
    case 'not-applied':
    case 'conflicting-commit':
      return true
    case 'two-leaders':
    case 'term-not-increased':
    case 'never-elected':
    case 'wrong-leader':
    case 'leadership-ended':
    case 'lacks-committed':
      return false
  }
}
