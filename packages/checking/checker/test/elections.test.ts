import { createHistoryChecker } from '@fourtwelve/checker'
import type { HistoryRecord } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'
import { historyOf, type Action, type ElectionBug, type Step } from './raft-cluster.ts'

const frequent: readonly Action[] = [
  ...Array.from({ length: 3 }, () => 'write' as const),
  ...Array.from({ length: 3 }, () => 'replicate' as const),
  'commit',
  'commit',
  'apply',
]
const rare: readonly Action[] = ['elect', 'elect', 'step-down', 'restart', 'read', 'read']
const members = fc.constantFrom(0 as const, 1 as const, 2 as const)
const plans = fc.array(
  fc.record<Step>({
    action: fc.oneof(
      { weight: 20, arbitrary: fc.constantFrom(...frequent) },
      { weight: 10, arbitrary: fc.constantFrom(...rare) },
      { weight: 1, arbitrary: fc.constant<Action>('renumber') },
    ),
    node: members,
    other: members,
    count: fc.integer({ min: 1, max: 4 }),
  }),
  { minLength: 1, maxLength: 120, size: 'max' },
)
const RUNS = runs(100)

const violated = (history: readonly HistoryRecord[]): readonly string[] => {
  const checker = createHistoryChecker()
  for (const record of history) checker.observe(record)
  return checker.verdicts().flatMap(({ name, verdict }) => (verdict === 'violated' ? [name] : []))
}

const step = (action: Action, node: Step['node'], other: Step['other'] = node): Step => ({
  action,
  node,
  other,
  count: 4,
})

describe('the invariants of a cluster with elections', () => {
  test('hold without a bug, and the cluster converges', () => {
    let elections = 0
    fc.assert(
      fc.property(plans, (plan) => {
        const history = historyOf(plan)
        elections += history.filter(({ kind }) => kind === 'lead').length
        expect(violated(history)).toEqual([])
      }),
      { numRuns: RUNS },
    )
    // Each run ends with an election, and many have more.
    expect(elections).toBeGreaterThan(2 * RUNS)
  })

  test.each<readonly [ElectionBug, readonly Step[], readonly string[]]>([
    [
      'short-log-wins',
      [
        step('write', 0),
        step('replicate', 0, 2),
        step('commit', 0),
        step('elect', 1, 2),
        step('replicate', 1, 2),
        step('commit', 1),
      ],
      ['committed-log-immutable', 'no-lost-writes'],
    ],
    ['two-votes', [step('elect', 1, 0), step('elect', 2, 0)], ['one-leader-per-term']],
    [
      'keeps-uncommitted',
      [step('write', 0), step('elect', 1, 2), step('replicate', 1, 2), step('commit', 1), step('step-down', 0)],
      ['wal-prefix'],
    ],
    ['replies-early', [step('write', 0)], ['no-lost-writes']],
    ['commits-early', [step('write', 0), step('commit', 0), step('elect', 1, 2)], ['no-lost-writes']],
  ])('find the bug %s', (bug, plan, names) => {
    expect(violated(historyOf(plan, bug))).toEqual(names)
    expect(violated(historyOf(plan))).toEqual([])
  })
})
