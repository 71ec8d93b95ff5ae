/** The list of invariants, and the checker that tests a history against them in one pass. */

import { dialectOf, type DialectName, type HistoryRecord } from '@fourtwelve/protocol'
import type { OutcomeCounts } from './facts/outcome.ts'
import { ClusterChecker } from './checking/cluster-checker.ts'
import { ClusterCheckers } from './checking/cluster-checkers.ts'
import type { Invariant } from './checking/invariant.ts'
import { JUSTIFIED_412 } from './invariants/412-justified.ts'
import { APPLIED_INDEX_MONOTONIC } from './invariants/applied-index-monotonic.ts'
import { AWAIT_STATE_WAITS } from './invariants/await-state-waits.ts'
import { BATCH_TOKEN_NOT_STORED } from './invariants/batch-token-not-stored.ts'
import { COMMITTED_LOG_IMMUTABLE } from './invariants/committed-log-immutable.ts'
import { CONVERGENCE } from './invariants/convergence.ts'
import { FORWARDING_ALLOWED } from './invariants/forwarding-allowed.ts'
import { FORWARDING_SAFE } from './invariants/forwarding-safe.ts'
import { HEADER_INDEX_APPLIED } from './invariants/header-index-applied.ts'
import { MAJORITY_PROGRESS } from './invariants/majority-progress.ts'
import { MONOTONIC_READS } from './invariants/monotonic-reads.ts'
import { MONOTONIC_WRITES } from './invariants/monotonic-writes.ts'
import { NO_INDEX_NO_412 } from './invariants/no-index-no-412.ts'
import { NO_LOST_WRITES } from './invariants/no-lost-writes.ts'
import { NO_ORPHAN_LEASES } from './invariants/no-orphan-leases.ts'
import { OLD_EPOCH_NO_412 } from './invariants/old-epoch-no-412.ts'
import { ONE_LEADER_PER_TERM } from './invariants/one-leader-per-term.ts'
import { PRIMARY_PREFIX } from './invariants/primary-prefix.ts'
import { PROMOTION_KEEPS_WRITES } from './invariants/promotion-keeps-writes.ts'
import { READ_YOUR_WRITES } from './invariants/read-your-writes.ts'
import { REPLICATED_INDEX_APPLIED } from './invariants/replicated-index-applied.ts'
import { RESPONSE_INDEX_COVERS_WRITE } from './invariants/response-index-covers-write.ts'
import { RESPONSE_MATCHES_LOG } from './invariants/response-matches-log.ts'
import { REVOCATION_CASCADES } from './invariants/revocation-cascades.ts'
import { REVOCATION_IS_FINAL } from './invariants/revocation-is-final.ts'
import { SESSION_INDEX_MONOTONIC } from './invariants/session-index-monotonic.ts'
import { TAMPERED_TOKEN_REJECTED } from './invariants/tampered-token-rejected.ts'
import { TOKEN_INDEX_APPLIED } from './invariants/token-index-applied.ts'
import { TOKEN_INDEX_COVERS_WRITE } from './invariants/token-index-covers-write.ts'
import { TOKEN_LIFETIME } from './invariants/token-lifetime.ts'
import { TOKENS_STAY_IN_CLUSTER } from './invariants/tokens-stay-in-cluster.ts'
import { VALID_TOKEN_NEVER_REJECTED } from './invariants/valid-token-never-rejected.ts'
import { WAL_PREFIX } from './invariants/wal-prefix.ts'
import { RunFacts } from './facts/run-facts.ts'
import { Tally, type InvariantResult } from './checking/tally.ts'
import type { SkippedCases } from './skips/reasons.ts'

/**
 * The invariants about leadership and the log come first, because their violation can cause violations of the others.
 */
export const INVARIANTS: readonly Invariant[] = [
  ONE_LEADER_PER_TERM,
  COMMITTED_LOG_IMMUTABLE,
  NO_LOST_WRITES,
  WAL_PREFIX,
  APPLIED_INDEX_MONOTONIC,
  TOKEN_INDEX_APPLIED,
  HEADER_INDEX_APPLIED,
  JUSTIFIED_412,
  AWAIT_STATE_WAITS,
  VALID_TOKEN_NEVER_REJECTED,
  TOKEN_INDEX_COVERS_WRITE,
  RESPONSE_INDEX_COVERS_WRITE,
  TAMPERED_TOKEN_REJECTED,
  NO_INDEX_NO_412,
  OLD_EPOCH_NO_412,
  SESSION_INDEX_MONOTONIC,
  READ_YOUR_WRITES,
  MONOTONIC_READS,
  MONOTONIC_WRITES,
  RESPONSE_MATCHES_LOG,
  FORWARDING_ALLOWED,
  FORWARDING_SAFE,
  REVOCATION_IS_FINAL,
  REVOCATION_CASCADES,
  TOKEN_LIFETIME,
  BATCH_TOKEN_NOT_STORED,
  NO_ORPHAN_LEASES,
  PRIMARY_PREFIX,
  REPLICATED_INDEX_APPLIED,
  TOKENS_STAY_IN_CLUSTER,
  PROMOTION_KEEPS_WRITES,
  CONVERGENCE,
  MAJORITY_PROGRESS,
]

export interface HistoryChecker {
  observe(record: HistoryRecord): void
  /** The results so far, in the order of the invariants. */
  verdicts(): readonly InvariantResult[]
  /** The cases that were skipped so far, in the order of the invariants. */
  skipped(): readonly SkippedCases[]
  /** The outcomes of all requests so far. */
  outcomes(): OutcomeCounts
}

/** Creates a checker for one history. With several clusters, each is checked on its own log. */
export function createHistoryChecker(invariants: readonly Invariant[] = INVARIANTS): HistoryChecker {
  const tallies = invariants.map(({ name }) => new Tally(name))
  const only = new ClusterChecker(new RunFacts(), invariants, tallies)
  let clusters: ClusterCheckers | null = null
  let dialect: DialectName = 'vault'
  const talliesOfDialect = (): readonly Tally[] =>
    tallies.filter((_, at) => (invariants[at]?.dialect ?? dialect) === dialect)
  return {
    observe(record) {
      if (record.kind === 'run') dialect = dialectOf(record).name
      if (record.kind === 'run' && record.clusters !== undefined) {
        clusters = new ClusterCheckers(record.clusters, (facts) => new ClusterChecker(facts, invariants, tallies))
      }
      if (clusters === null) only.observe(record)
      else clusters.observe(record)
    },
    verdicts: () => talliesOfDialect().map((tally) => tally.verdict()),
    skipped() {
      const skipped = talliesOfDialect().flatMap((tally) => tally.skipped())
      const cases = (clusters ?? only).unknownCalls()
      return cases === 0 ? skipped : [...skipped, { invariant: null, reason: 'call-unknown', cases }]
    },
    outcomes: () => (clusters ?? only).outcomes(),
  }
}
