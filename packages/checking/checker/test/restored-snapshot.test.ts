/** A snapshot that is restored into its own cluster is one log entry, which changes many tokens in no order. */

import { micros, seconds, type EntryFact } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { checking } from './checking.ts'
import { call, commit, entry, N0, N1 } from './history.ts'
import { committed, createToken, revocation, REVOKED, T1, useToken, withToken } from './token-history.ts'

const restore = (index: number, facts: readonly EntryFact[], path = 'sys/storage/raft/snapshot') => [
  call(50, 300, N0, { method: 'POST', path }),
  entry(300, N0, index, { request: '50', facts }),
  commit(300, N0, index),
]
const token = (id: string, uses = 0): EntryFact => ({
  what: 'token',
  id,
  parent: '',
  uses,
  age: micros(0),
  maxTtl: micros(0),
})
const deleted = (id: string): EntryFact => ({ what: 'token-deleted', id })
const leaseDeleted = (id: string): EntryFact => ({ what: 'lease-deleted', id })

const FAMILY = [...withToken(), ...createToken(2, 150, 9, 'h2', { parent: 'h1' })]
const BOTH_DELETED = [deleted('h1'), deleted('h2'), leaseDeleted('h1'), leaseDeleted('h2')]

test.each(['no-orphan-leases', 'revocation-cascades'])(
  '%s holds if a restore deletes tokens with all they own',
  (name) => {
    checking(name).expectHeld([...FAMILY, ...restore(12, BOTH_DELETED)])
    expect(checking(name).check([...FAMILY, ...restore(12, BOTH_DELETED, 'auth/token/revoke')]).verdict).toBe(
      'violated',
    )
  },
)

test('a lease or a child that a restore leaves behind is found', () => {
  checking('no-orphan-leases').expectViolated([...withToken(), ...restore(9, [deleted('h1')])])
  checking('revocation-cascades').expectViolated([...FAMILY, ...restore(12, [deleted('h1'), leaseDeleted('h1')])])
})

test('a lease or a child that a restored token leaves behind later is found', () => {
  const history = [...FAMILY, ...restore(12, [token('h1')]), ...committed(400, 13, deleted('h1'))]
  for (const name of ['no-orphan-leases', 'revocation-cascades']) checking(name).expectViolated(history)
})

test('a restore undoes a revocation, until the token is revoked again', () => {
  const { check, expectViolated } = checking('revocation-is-final')
  const history = [
    ...REVOKED,
    ...useToken(2, 250, N0, T1, 403, 9),
    ...restore(10, [token('h1')]),
    ...useToken(3, 400, N0, T1, 200, 10),
  ]
  expect(check(history).violations).toBe(0)
  expectViolated([...history, ...committed(500, 11, revocation('h1')), ...useToken(4, 600, N0, T1, 200, 11)])
})

test('a restored token must be accepted, but only by a node that has applied the restore', () => {
  const { check, expectViolated } = checking('valid-token-never-rejected')
  const history = [...REVOKED, ...restore(10, [token('h1')])]
  expect(check([...history, ...useToken(2, 400, N1, T1, 403, 9)]).violations).toBe(0)
  expectViolated([...history, ...useToken(2, 400, N1, T1, 403, 10)])
})

test('a restore gives a token its uses back, and no more', () => {
  const { expectHeld, expectViolated } = checking('token-lifetime')
  const use = (id: number, ms: number, applied: number) => useToken(id, ms, N0, T1, 200, applied)
  const used = [...withToken({ uses: 2 }), ...committed(200, 9, token('h1', 1)), ...use(2, 200, 9)]
  const history = [...used, ...restore(10, [token('h1', 2)]), ...use(3, 400, 10), ...use(4, 500, 10)]
  expectHeld(history)
  expectViolated([...history, ...use(5, 600, 10)], 'Expected at most 2 uses.')
})

test('a restore may bring back several tokens, and list their leases first', () => {
  const facts = ['h8', 'h9'].flatMap((id): EntryFact[] => [
    { what: 'lease', id, ttl: seconds(60) },
    { what: 'accessor', id },
    token(id),
  ])
  for (const name of ['no-orphan-leases', 'forwarding-safe'])
    checking(name).expectHeld([...withToken(), ...restore(9, facts)])
})
