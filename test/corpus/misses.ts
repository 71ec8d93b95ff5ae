/** Why a tool misses a bug. The table in docs/bugs-found.md shows a reason only while the tool misses that bug. */

interface Reasons {
  /** Why `grade` misses the bug even with `--strict`. */
  readonly grade?: string
  readonly simulate?: string
}

export const MISSES: Readonly<Partial<Record<string, Reasons>>> = {
  'full-jitter': { grade: 'Its waits rarely add up to less than the 2.5 s of `long-lag`.' },
  'short-deadline': { simulate: 'Under `simulate`, a clock that was taken at import stays real.' },
  'never-resets-retries': { grade: '`grade` tries a failing request again without the earlier faults.' },
  'repeats-bad-login': { simulate: 'The property never has a wrong password.' },
  'no-timeout': { grade: 'No trial withholds a response.', simulate: 'Every drawn outage ends within 5 s.' },
  'writes-empty-file': { grade: '`grade` does not see files.' },
}
