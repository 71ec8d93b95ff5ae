/** Why a tool misses a bug. The table in docs/bugs-found.md shows a reason only while the tool misses that bug. */

interface Reasons {
  readonly grade?: string
  readonly simulate?: string
}

const NEEDS_STRICT: Reasons = { grade: 'Only `--strict` injects the fault that it needs.' }
const RIGHT_RESULT = 'The result is right, and the property does not check waits.'

export const MISSES: Readonly<Partial<Record<string, Reasons>>> = {
  'no-retry-of-connection': NEEDS_STRICT,
  'fortieth-request': { simulate: 'By default, only the first ten requests get faults.' },
  'parses-every-body': { grade: 'The 502 of `grade` is valid JSON.' },
  'full-jitter': { grade: 'Its waits rarely add up to less than the 2.5 s of `long-lag`.' },
  'short-deadline': { simulate: 'A clock that was taken at import stays real.' },
  'quick-failover-only': { grade: 'It needs `--failover real`.' },
  'never-resets-retries': { grade: 'A failing request is tried again without the earlier faults.' },
  'restarts-after-412': { grade: 'The lag of a trial ends, so a later start gets through.' },
  'spins-on-5xx': NEEDS_STRICT,
  'trusts-retry-after': { simulate: RIGHT_RESULT },
  'repeats-bad-login': { simulate: 'The property never has a wrong password.' },
  'no-timeout': { grade: 'No trial withholds a response.', simulate: 'Every drawn outage ends within 5 s.' },
  'redirect-is-success': NEEDS_STRICT,
  'redirect-is-error': NEEDS_STRICT,
  'redirect-drops-token': NEEDS_STRICT,
  'redirect-drops-body': NEEDS_STRICT,
  'one-redirect-only': NEEDS_STRICT,
  'writes-empty-file': { grade: '`grade` does not see files.' },
  'conflict-counts-twice': NEEDS_STRICT,
  'locks-itself-out': NEEDS_STRICT,
  'leaves-two-accounts': NEEDS_STRICT,
  'daemon-dies-at-renewal': {
    grade: 'The daemon is ended before its first renewal.',
    simulate: 'The renewal comes after the first ten requests, which are the only ones that get faults.',
  },
}
