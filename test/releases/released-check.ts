/** Reads the result that `check --json` of a release printed for its history, with today's names. */

import { readReleased } from './releases.ts'

/** Release 0.1.0 had other names for these invariants, and for their verdicts. */
const NAMES_OF_0_1_0: Record<string, string> = {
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
  holds: 'held',
  broken: 'violated',
  unknown: 'not-exercised',
}

const upgradeName = (name: string) => NAMES_OF_0_1_0[name] ?? name

export function readReleasedCheck(release: string) {
  const { laws, invariants, outcomes, ...rest } = JSON.parse(readReleased(release, 'check.ndjson'))
  const { done, happened, ...others } = outcomes
  return {
    ...rest,
    outcomes: { ok: done, committed: happened, ...others },
    invariants:
      invariants ??
      laws.map((law: { name: string; verdict: string }) => ({
        ...law,
        name: upgradeName(law.name),
        verdict: upgradeName(law.verdict),
      })),
  }
}
