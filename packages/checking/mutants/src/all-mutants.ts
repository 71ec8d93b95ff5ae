/** All mutants, in the order of reports. Their files import only types from the mutated packages. */

import { ACTIVE_NODE_412 } from './known/active-node-412.ts'
import { APPLY_OUT_OF_ORDER } from './known/apply-out-of-order.ts'
import { AWAIT_STATE_ENDS_EARLY } from './known/await-state-ends-early.ts'
import { BATCH_TOKEN_HAS_LEASE } from './known/batch-token-has-lease.ts'
import { BATCH_TOKEN_412 } from './known/batch-token-412.ts'
import { CHILD_REVOCATION_SKIPPED } from './known/child-revocation-skipped.ts'
import { ACKS_IGNORED_AFTER_HEAL } from './known/acks-ignored-after-heal.ts'
import { ELECTION_NEEDS_ALL_NODES } from './known/election-needs-all-nodes.ts'
import { EPOCH_IGNORED } from './known/epoch-ignored.ts'
import { FORWARDED_TWICE } from './known/forwarded-twice.ts'
import { FORWARDED_WITHOUT_CHECK } from './known/forwarded-without-check.ts'
import { FORWARDS_WITHOUT_PERMISSION } from './known/forwards-without-permission.ts'
import { HEADER_FLAG_IGNORED } from './known/header-flag-ignored.ts'
import { HEADER_OFF_BY_ONE } from './known/header-off-by-one.ts'
import { INDEX_BEFORE_WRITE } from './known/index-before-write.ts'
import { STANDBY_INDEX_RETURNED } from './known/standby-index-returned.ts'
import { MAC_NOT_CHECKED } from './known/mac-not-checked.ts'
import { NO_TOKEN_INDEX_CHECK } from './known/no-token-index-check.ts'
import { OFF_BY_ONE } from './known/off-by-one.ts'
import { OLDEST_INDEX_KEPT } from './known/oldest-index-kept.ts'
import { RENEWED_PAST_MAX_TTL } from './known/renewed-past-max-ttl.ts'
import { DUPLICATE_WRITE_DROPPED } from './known/duplicate-write-dropped.ts'
import { RESTART_REWINDS } from './known/restart-rewinds.ts'
import { REVOKE_ORPHAN_CASCADES } from './known/revoke-orphan-cascades.ts'
import { STALE_TOKEN_CACHE } from './known/stale-token-cache.ts'
import { TTL_FROM_APPLY_TIME } from './known/ttl-from-apply-time.ts'
import { USES_COUNTED_ON_STANDBY } from './known/uses-counted-on-standby.ts'
import { VOTES_FOR_ANYONE } from './known/votes-for-anyone.ts'
import { RESPONSE_NEVER_SENT } from './known/response-never-sent.ts'
import { VOTES_TWICE } from './known/votes-twice.ts'
import { SHRINKS_OWN_QUORUM } from './known/shrinks-own-quorum.ts'
import { VERSION_WITHOUT_METADATA } from './known/version-without-metadata.ts'
import { STALE_READ_VIEW } from './known/stale-read-view.ts'
import { DIRTY_READ } from './known/dirty-read.ts'
import { BATCH_TOKEN_STORED } from './known/batch-token-stored.ts'
import { COPIES_LAST_ENTRY_ONLY } from './known/copies-last-entry-only.ts'
import { REPLICATED_INDEX_IGNORED } from './known/replicated-index-ignored.ts'
import { TOKENS_REPLICATED } from './known/tokens-replicated.ts'
import { PROMOTION_UNDOES_WRITES } from './known/promotion-undoes-writes.ts'
import type { Mutant } from './definition/mutant.ts'

export const ALL_MUTANTS: readonly Mutant[] = [
  NO_TOKEN_INDEX_CHECK,
  OFF_BY_ONE,
  INDEX_BEFORE_WRITE,
  APPLY_OUT_OF_ORDER,
  CHILD_REVOCATION_SKIPPED,
  STALE_TOKEN_CACHE,
  BATCH_TOKEN_412,
  EPOCH_IGNORED,
  REVOKE_ORPHAN_CASCADES,
  MAC_NOT_CHECKED,
  STANDBY_INDEX_RETURNED,
  HEADER_FLAG_IGNORED,
  OLDEST_INDEX_KEPT,
  RESTART_REWINDS,
  ACTIVE_NODE_412,
  FORWARDS_WITHOUT_PERMISSION,
  TTL_FROM_APPLY_TIME,
  VOTES_FOR_ANYONE,
  RESPONSE_NEVER_SENT,
  FORWARDED_WITHOUT_CHECK,
  FORWARDED_TWICE,
  USES_COUNTED_ON_STANDBY,
  RENEWED_PAST_MAX_TTL,
  BATCH_TOKEN_HAS_LEASE,
  DUPLICATE_WRITE_DROPPED,
  HEADER_OFF_BY_ONE,
  VOTES_TWICE,
  SHRINKS_OWN_QUORUM,
  VERSION_WITHOUT_METADATA,
  STALE_READ_VIEW,
  DIRTY_READ,
  BATCH_TOKEN_STORED,
  ACKS_IGNORED_AFTER_HEAL,
  COPIES_LAST_ENTRY_ONLY,
  REPLICATED_INDEX_IGNORED,
  TOKENS_REPLICATED,
  PROMOTION_UNDOES_WRITES,
  AWAIT_STATE_ENDS_EARLY,
  ELECTION_NEEDS_ALL_NODES,
]

export const mutantNamed = (name: string): Mutant | undefined => ALL_MUTANTS.find((mutant) => mutant.name === name)

/** Returns a mutant's replacement function. The code that `mutant-text.ts` inserts into the mutated file calls this. */
export function replacementOf(name: string, original: unknown, scope: unknown): (...given: unknown[]) => unknown {
  const mutant = mutantNamed(name)
  if (mutant === undefined) throw new Error(`unknown mutant "${name}": add it to ALL_MUTANTS`)
  return mutant.by(original as never, scope as never) as (...given: unknown[]) => unknown
}
