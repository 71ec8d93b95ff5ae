/** Users know a mitigation by the setting of Vault or OpenBao that it changes, so a setting can stand for its name. */

import type { ChangeName } from './changes.ts'

const SIDECARS: readonly ChangeName[] = [
  'agent-fail',
  'agent-retry',
  'agent-forward',
  'proxy-fail',
  'proxy-retry',
  'proxy-forward',
]

export const CHANGES_BY_SETTING: ReadonlyMap<string, readonly ChangeName[]> = new Map<string, readonly ChangeName[]>([
  ['allow_forwarding_via_token', ['new-token-forwarding']],
  ['allow_forwarding_via_header', ['conditional-forward', 'unconditional-forward', 'agent-forward', 'proxy-forward']],
  ['best_effort_wal_wait_duration', ['longer-wal-wait']],
  ['disable_performance_standby', ['disable-performance-standby']],
  ['token_type', ['batch']],
  ['enforce_consistency', SIDECARS],
  ['when_inconsistent', SIDECARS],
  ['VAULT_MAX_RETRIES', ['go', 'go-retry-5', 'read-your-writes-retry-5']],
  ['disable_standby_reads', ['disable-standby-reads']],
  ['consistency_missing_header_forward', ['missing-header-forward']],
  ['consistency_max_index_wait', ['longer-wait']],
  ['consistency_fallback_behavior', ['longer-wait']],
])
