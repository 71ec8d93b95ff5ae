/**
 * Histories of servers that do not report their state, such as real ones. Each invariant checks what it can, and
 * nothing else. docs/reference/histories.md has the same table.
 */

import { createHistoryChecker, INVARIANTS, type InvariantResult } from '@fourtwelve/checker'
import type { HistoryRecord } from '@fourtwelve/protocol'
import { beforeAll, describe, expect, test } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'
import { randomHistory, withoutClientDetails, withoutServerState } from './black-box.ts'

/** `rarely`: only if a 412 has no index that may have caused it, which few of these runs have. */
const EXERCISED: Readonly<Record<string, 'yes' | 'rarely' | 'no'>> = {
  'one-leader-per-term': 'no',
  'committed-log-immutable': 'no',
  'no-lost-writes': 'no',
  'wal-prefix': 'no',
  'applied-index-monotonic': 'no',
  'token-index-applied': 'no',
  'header-index-applied': 'no',
  '412-justified': 'rarely',
  'valid-token-never-rejected': 'yes',
  'token-index-covers-write': 'no',
  'response-index-covers-write': 'no',
  'tampered-token-rejected': 'yes',
  'no-index-no-412': 'yes',
  'old-epoch-no-412': 'no',
  'session-index-monotonic': 'yes',
  'read-your-writes': 'yes',
  'monotonic-reads': 'yes',
  'monotonic-writes': 'yes',
  'response-matches-log': 'no',
  'forwarding-allowed': 'no',
  'forwarding-safe': 'no',
  'revocation-is-final': 'yes',
  'revocation-cascades': 'no',
  'token-lifetime': 'yes',
  'batch-token-not-stored': 'yes',
  'no-orphan-leases': 'no',
  'primary-prefix': 'no',
  'replicated-index-applied': 'no',
  'tokens-stay-in-cluster': 'yes',
  'promotion-keeps-writes': 'no',
  convergence: 'no',
  'majority-progress': 'no',
}

const SEEDS = runs(25)
/** Few scenarios use a revoked token in a way that a client alone can judge, and this seed draws one. */
const SEED_OF_REVOCATION = 104

function check(history: readonly HistoryRecord[]): readonly InvariantResult[] {
  const checker = createHistoryChecker()
  for (const record of history) checker.observe(record)
  return checker.verdicts()
}
const violations = (history: readonly HistoryRecord[]): readonly string[] =>
  check(history).flatMap(({ name, counterexample }) =>
    counterexample === undefined ? [] : [`${name}: ${counterexample.explanation}`],
  )

describe(`the histories of ${SEEDS} random scenarios, without the state of the servers,`, () => {
  const histories: (readonly HistoryRecord[])[] = []
  beforeAll(() => {
    for (const seed of [SEED_OF_REVOCATION, ...Array.from({ length: SEEDS }, (_, at) => at + 1)]) {
      histories.push(randomHistory(seed).flatMap((record) => withoutServerState(record) ?? []))
    }
  })

  test('have no violation', () => expect(histories.flatMap(violations)).toEqual([]))

  test('exercise exactly the invariants in the table', () => {
    expect(Object.keys(EXERCISED)).toEqual(
      INVARIANTS.filter(({ dialect }) => dialect === undefined).map(({ name }) => name),
    )
    const checks = new Map<string, number>()
    for (const { name, checked } of histories.flatMap(check)) checks.set(name, (checks.get(name) ?? 0) + checked)
    const found = Object.entries(EXERCISED).map(([name, expected]) => {
      const isExercised = (checks.get(name) ?? 0) > 0
      return [name, expected === 'rarely' ? expected : isExercised ? 'yes' : 'no']
    })
    expect(Object.fromEntries(found)).toEqual(EXERCISED)
  })

  test('have no violation if clients record only requests and statuses', () =>
    expect(histories.flatMap((history) => violations(history.map(withoutClientDetails)))).toEqual([]))

  test('have no violation if the first half is missing', () =>
    expect(
      histories.flatMap(([run, ...others]) => {
        const later = others.slice(others.length >> 1)
        return violations(run === undefined ? later : [run, ...later])
      }),
    ).toEqual([]))
})
