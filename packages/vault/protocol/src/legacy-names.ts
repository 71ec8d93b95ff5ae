/** The names of release 0.1.0 that occur in several formats: scenario files, histories and JSON output. */

import type { LegacyNames, Renames } from './legacy-renames.ts'

/** @deprecated Use the name to which this table maps the old name of each invariant. */
export const LEGACY_INVARIANTS: LegacyNames = {
  'one-active-a-term': 'one-leader-per-term',
  'term-and-index-rise': 'committed-log-immutable',
  'acknowledged-survives': 'no-lost-writes',
  'applied-never-back': 'applied-index-monotonic',
  'token-gate': 'token-index-applied',
  'header-gate': 'header-index-applied',
  'fresh-token-never-refused': 'valid-token-never-rejected',
  'token-index-covers-its-write': 'token-index-covers-write',
  'reply-index-covers-its-write': 'response-index-covers-write',
  'tampered-token-refused': 'tampered-token-rejected',
  'unindexed-never-412': 'no-index-no-412',
  'old-epoch-never-waits': 'old-epoch-no-412',
  'session-index-never-falls': 'session-index-monotonic',
  'writes-in-order': 'monotonic-writes',
  'reply-equals-replay': 'response-matches-log',
  'forwarding-has-a-licence': 'forwarding-allowed',
  'forwarded-once-and-authorised-again': 'forwarding-safe',
  'tree-dies-together': 'revocation-cascades',
  lifetime: 'token-lifetime',
  'batch-tokens-store-nothing': 'batch-token-not-stored',
  'lease-follows-its-owner': 'no-orphan-leases',
}

/** @deprecated Use `held`, `violated` and `not-exercised` as the verdicts of an invariant. */
export const LEGACY_INVARIANT_VERDICTS = { holds: 'held', broken: 'violated', unknown: 'not-exercised' } as const

/** @deprecated Use `inconclusive` and `threshold-missed` as the verdicts of a run. */
export const LEGACY_RUN_VERDICTS = { unknown: 'inconclusive', threshold: 'threshold-missed' } as const

/** @deprecated Use the name to which this table maps the old name of each metric. */
export const LEGACY_METRICS = {
  survived_412: 'recovered_412',
  faults_left_out: 'faults_skipped',
  unavailable: 'write_outage',
} as const

/** @deprecated Use the name to which this table maps the old name of each client preset. */
export const LEGACY_MITIGATIONS: LegacyNames = {
  index: 'read-your-writes',
  'go-bare': 'go-no-retry',
  'blind-forward': 'unconditional-forward',
}

/** @deprecated Use the name to which this table maps the old name of each switch. */
export const LEGACY_SWITCH_NAMES = {
  bad_index: 'invalid_index',
  bad_token: 'invalid_token',
  several_indexes: 'multiple_indexes',
} as const

/** @deprecated Use the switches and values to which this table maps the old ones. */
export const LEGACY_SWITCHES: Renames = {
  keys: LEGACY_SWITCH_NAMES,
  inside: {
    lease_entry: { values: { same: 'combined' } },
    old_epoch: { values: { skips: 'ignored' } },
    epoch_on_restore: { values: { rises: 'incremented', keeps: 'unchanged' } },
  },
}
