/** What the invariants expect of OpenBao, where that differs from Vault. */

import { createHistoryChecker } from '@fourtwelve/checker'
import {
  DEFAULT_SERVER_CONFIGS,
  runSettings,
  term,
  type CallRecord,
  type HistoryRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { call, CLUSTER, entry, indexReturned, lead, N0, N1, reply, resign, run } from './history.ts'

const indexOf = (value: number, cluster: string = CLUSTER): string =>
  btoa(JSON.stringify({ cluster, value: String(value) }))

const BEHIND = { status: 429, behind: true } as const
const FORWARDED = { status: 200, servedBy: N0, applied: 9, forwarded: 'inconsistent-header' } as const
const AWAITS = { index: [indexOf(9)], forward: 'inconsistent', inconsistent: ['await-state'] } as const
const THEN_FORWARDS = { ...AWAITS, inconsistent: ['await-state', 'forward-active-node'] } as const

/** n1 has applied index 5, and replies after `ms`. The wait is 25 ms. */
function listViolated(sent: Partial<CallRecord>, ms: number, got: object): readonly string[] {
  const history: readonly HistoryRecord[] = [
    run(runSettings(DEFAULT_SERVER_CONFIGS.openbao)),
    ...indexReturned(1, 0, indexOf(9)),
    call(2, 10, N1, sent),
    reply(2, 10 + ms, 200, N1, 5, got as Partial<ReplyRecord>),
  ]
  const checker = createHistoryChecker()
  for (const record of history) checker.observe(record)
  return checker.verdicts().flatMap(({ name, verdict }) => (verdict === 'violated' ? name : []))
}

test.each<[string, Partial<CallRecord>, number, object, string[]]>([
  ['a 429 after the wait', AWAITS, 25, BEHIND, []],
  ['a 429 before the end of the wait', AWAITS, 10, BEHIND, ['await-state-waits']],
  ['forwarding after the wait', THEN_FORWARDS, 25, FORWARDED, []],
  ['forwarding without a wait', THEN_FORWARDS, 0, FORWARDED, ['await-state-waits']],
  ['a 429 in place of forwarding', THEN_FORWARDS, 25, BEHIND, ['await-state-waits']],
  ["forwarding against the listener's fallback", AWAITS, 25, FORWARDED, ['await-state-waits']],
  ['a stale read after the wait', AWAITS, 25, {}, ['header-index-applied']],
  ['a 429 for an index that no server has issued', { index: [indexOf(77)] }, 0, BEHIND, []],
  ['a 429 for such an index that is applied', { index: [indexOf(3)] }, 0, BEHIND, ['412-justified']],
  ['a 429 for another cluster', { index: [indexOf(77, 'other')] }, 0, BEHIND, ['412-justified']],
  ['a 429 at sys/health', { index: [indexOf(9)], path: 'sys/health' }, 0, BEHIND, []],
  ['a 429 without an index', {}, 0, BEHIND, ['412-justified', 'no-index-no-412']],
  ['the 429 of a quota', {}, 0, { status: 429 }, []],
  ['obeying X-Vault-Forward', { forward: 'forward' }, 0, { ...FORWARDED, forwarded: 'header' }, ['forwarding-allowed']],
  ['forwarding without the option', {}, 0, { ...FORWARDED, forwarded: 'missing-header' }, ['forwarding-allowed']],
])('%s', (_, sent, ms, got, violated) => expect(listViolated(sent, ms, got)).toEqual(violated))

test.each([
  ['while it sleeps after its step-down', [2], false],
  ['once it has taken the lock', [2, 3], true],
])('a 429 of a leader %s, with the entries %j, is a violation: %s', (_, indexes, isViolation) => {
  const history: readonly HistoryRecord[] = [
    run(runSettings(DEFAULT_SERVER_CONFIGS.openbao)),
    entry(0, N0, 1),
    resign(1, N0, 1, 1),
    lead(2, N0, 3, 1),
    ...indexes.map((index) => entry(index, N0, index, { term: term(3), key: 'core/leader' })),
    call(1, 10, N0, { index: [indexOf(77)] }),
    reply(1, 10, 429, N0, 2, BEHIND),
  ]
  const checker = createHistoryChecker()
  for (const record of history) checker.observe(record)
  expect(checker.verdicts().find(({ name }) => name === '412-justified')?.verdict === 'violated').toBe(isViolation)
})
