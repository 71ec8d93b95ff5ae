import {
  DEFAULT_SERVER_CONFIG,
  walIndex,
  type CallRecord,
  type HistoryRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { describe, test } from 'vitest'
import { checking } from '../checking.ts'
import { call, clientReply, commit, entry, indexValue, N0, N1, N2, renumber, reply, run } from '../history.ts'
import { committed, INVALID_TOKEN, revocation, REVOKED, T1, tokenOf, useToken, withToken } from '../token-history.ts'

const { expectHeld, expectNotExercised, expectViolated } = checking('revocation-is-final')

const OTHER_TOKEN = { token: { type: 'short' } } as const

describe('revocation-is-final', () => {
  test('is violated if a node accepts a token after applying its revocation', () => {
    expectHeld([...REVOKED, ...useToken(2, 300, N2, T1, 403, 9)])
    expectHeld([...REVOKED, ...useToken(2, 300, N2, T1, 200, 8)])
    expectViolated(
      [...REVOKED, ...useToken(2, 300, N2, T1, 200, 9)],
      '+0.200 s: n0 revoked token h1 (entry 9). ' +
        '+0.302 s: n2 accepted token t1 (h1 in the log) for GET auth/token/lookup-self, ' +
        'after applying index 9 (call 2). Expected 403.',
    )
    const later = [entry(4000, N0, 10), commit(4000, N0, 10)]
    expectViolated([...REVOKED, ...later, ...useToken(2, 9000, N1, T1, 200, 10)])
  })

  test('checks the token in the body of a renewal', () => {
    const renewal = { path: 'auth/token/renew', method: 'POST', ...OTHER_TOKEN, bodyToken: T1 }
    expectViolated([...REVOKED, ...useToken(2, 300, N0, T1, 200, 9, { call: renewal })])
  })

  test('is violated by a lookup only after the token is deleted', () => {
    const lookup = { path: 'auth/token/lookup', method: 'POST', ...OTHER_TOKEN, bodyToken: T1 }
    const deleted = [...REVOKED, ...committed(210, 10, { what: 'token-deleted', id: 'h1' })]
    expectHeld([...deleted, ...useToken(2, 300, N2, T1, 200, 9, { call: lookup })])
    expectViolated(
      [...deleted, ...useToken(2, 300, N2, T1, 200, 10, { call: lookup })],
      '+0.210 s: n0 deleted token h1 (entry 10).',
    )
  })

  test('ignores servers that do not report their state, and another log', () => {
    expectNotExercised([...REVOKED, ...useToken(2, 300, N2, T1, 200, 9).slice(0, 1), clientReply(2, 302, 200)])
    expectNotExercised([...REVOKED, renumber(250, 'restore', 1), ...useToken(2, 300, N2, T1, 200, 9)])
  })

  test('is violated if an acknowledged revocation is not in the log', () => {
    const revoke = (isInLog: boolean, applied = 8): readonly HistoryRecord[] => [
      ...withToken(),
      call(2, 300, N0, { method: 'POST', path: 'auth/token/revoke', ...OTHER_TOKEN, bodyToken: T1 }),
      ...(isInLog ? committed(301, 9, revocation('h1'), { request: '2' }) : []),
      reply(2, 305, 204, N0, applied, { lastWritten: walIndex(isInLog ? 9 : 0) }),
    ]
    expectHeld(revoke(true))
    expectViolated(
      revoke(false),
      '+0.305 s: n0 acknowledged the revocation of token t1 (h1 in the log) for POST auth/token/revoke (call 2). ' +
        'Expected the revocation to be in the log, which has no such entry up to 8.',
    )
    // The node did not have the token yet.
    expectNotExercised(revoke(false, 7))
  })
})

describe('revocation-is-final with replies only', () => {
  /** s7 revokes T1. */
  const revoke = (replied: Partial<ReplyRecord> = {}, called: Partial<CallRecord> = {}): readonly HistoryRecord[] => [
    run(),
    call(2, 300, N0, { session: 's7', method: 'POST', path: 'auth/token/revoke-self', token: T1, ...called }),
    clientReply(2, 305, 204, replied),
  ]
  const use = (status: number, given: Partial<CallRecord>, ms = 400): readonly HistoryRecord[] => [
    call(4, ms, N2, { path: 'auth/token/lookup-self', token: T1, ...given }),
    clientReply(4, ms + 5, status, { errors: status === 403 ? INVALID_TOKEN : [] }),
  ]
  const write = (ms: number, index: number): readonly HistoryRecord[] => [
    call(3, ms, N0, { method: 'POST' }),
    clientReply(3, ms + 5, 200, { index: indexValue(index), version: 1 }),
  ]
  const FORWARD = { forward: 'forward' } as const
  const withIndex = (index: number): Partial<CallRecord> => ({ index: [indexValue(index)] })

  test('is violated if the active node accepts the token', () => {
    expectHeld([...revoke(), ...use(403, FORWARD)])
    expectViolated(
      [...revoke(), ...use(200, FORWARD)],
      '+0.305 s: n0 revoked token t1 for POST auth/token/revoke-self (call 2). ' +
        '+0.405 s: n2 accepted token t1 for GET auth/token/lookup-self (call 4). ' +
        'Expected 403, because X-Vault-Forward asks the active node.',
    )
  })

  test('is violated if a write with the token is carried out', () => {
    const writeWithToken = (status: number, given: Partial<ReplyRecord>): readonly HistoryRecord[] => [
      call(4, 400, N2, { method: 'POST', token: T1 }),
      clientReply(4, 405, status, given),
    ]
    expectViolated([...revoke(), ...writeWithToken(200, { version: 2 })], 'because the active node carried it out')
    expectNotExercised([...revoke(), ...writeWithToken(200, {})])
    expectNotExercised([...revoke(), ...writeWithToken(403, { errors: INVALID_TOKEN })])
  })

  test('is violated if the request requires an index that covers the revocation', () => {
    expectViolated(
      [...revoke({ index: indexValue(9) }), ...use(200, withIndex(9))],
      'Expected 403, because X-Vault-Index requires index 9, which covers the revocation.',
    )
    expectNotExercised([...revoke({ index: indexValue(9) }), ...write(100, 8), ...use(200, withIndex(8))])
  })

  test('knows that a later write covers the revocation, but not a concurrent one', () => {
    expectViolated([...revoke(), ...write(310, 12), ...use(200, withIndex(12))], 'requires index 12')
    expectNotExercised([...revoke(), ...write(305, 12), ...use(200, withIndex(12))])
    const [writeCall, writeReply] = write(200, 12)
    const [first, ...others] = revoke()
    const concurrent = [first, writeCall, ...others, writeReply].filter((record) => record !== undefined)
    expectNotExercised([...concurrent, ...use(200, withIndex(12))])
  })

  test('checks tokens in bodies', () => {
    const inBody = { ...OTHER_TOKEN, bodyToken: T1 }
    expectViolated([...revoke({}, { path: 'auth/token/revoke', ...inBody }), ...use(200, FORWARD)])
    const lookup = { path: 'auth/token/lookup', method: 'POST', ...inBody, ...FORWARD }
    expectViolated([...revoke(), ...use(200, lookup)])
  })

  describe('a revocation by another token', () => {
    const inBody = (bodyToken: CallRecord['token'], more: Partial<CallRecord> = {}) =>
      revoke({}, { path: 'auth/token/revoke', ...OTHER_TOKEN, bodyToken, ...more }).slice(1)
    const SHORT = { type: 'short', id: 't1' } as const
    const withSwitches = (switches: object) => run({ switches: { ...DEFAULT_SERVER_CONFIG.switches, ...switches } })
    const accepted = use(200, { ...FORWARD, token: SHORT })

    test('proves nothing for a token without an index, which the standby may lack', () => {
      expectNotExercised([run(), ...inBody(SHORT), ...accepted])
    })

    test('proves nothing for a renewed token, which may have expired on the standby', () => {
      const renewal = [
        call(1, 100, N0, { method: 'POST', path: 'auth/token/renew-self', token: T1 }),
        clientReply(1, 105, 200),
      ]
      expectNotExercised([run(), ...renewal, ...inBody(T1), ...use(200, FORWARD)])
      expectViolated([run(), ...renewal, ...inBody(T1, FORWARD), ...use(200, FORWARD)])
    })

    test.each([{ standby_writes: 'forwarded' }, { storage: 'consul' }])(
      'counts for every token with %j',
      (switches) => {
        expectViolated([withSwitches(switches), ...inBody(SHORT), ...accepted])
      },
    )
  })

  test('ignores replies that may come from an older state', () => {
    expectNotExercised([...revoke(), ...use(200, {})])
    // The standby may have forwarded the request that it rejected.
    expectNotExercised([...revoke(), ...use(403, {}), ...use(200, {}, 500)])
    expectNotExercised([...revoke(), ...use(200, FORWARD, 305)])
    expectNotExercised([...revoke(), renumber(350, 'restore', 1), ...use(200, FORWARD)])
    const restore = call(3, 350, N0, { method: 'POST', path: 'sys/storage/raft/snapshot-force' })
    expectNotExercised([...revoke(), restore, ...use(200, FORWARD)])
  })

  test('ignores other tokens, paths that do not check the token, and failed revocations', () => {
    expectNotExercised([...revoke(), ...use(200, { ...FORWARD, token: tokenOf(1, 9) })])
    expectNotExercised([...revoke(), ...use(200, { ...FORWARD, path: 'sys/health' })])
    expectNotExercised([...revoke().slice(0, 2), clientReply(2, 305, 500), ...use(200, FORWARD)])
  })
})
