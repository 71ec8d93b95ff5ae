import {
  walIndex,
  type CallRecord,
  type ForwardCause,
  type ForwardingAllowed,
  type HistoryRecord,
} from '@fourtwelve/protocol'
import { describe, test } from 'vitest'
import { checking } from '../checking.ts'
import { call, clientReply, indexReturned, indexValue, N0, N2, reply, serviceToken } from '../history.ts'
import { bootstrapped, createToken, T1 } from '../token-history.ts'

const { expectHeld, expectNotExercised, expectViolated } = checking('forwarding-allowed')

const ON: ForwardingAllowed = { header: true, token: true }
const OFF: ForwardingAllowed = { header: false, token: false }

/** s9 sends a request to n2, which has applied 6, and forwards it to n0. */
const forwarded = (
  cause: ForwardCause,
  given: Partial<CallRecord>,
  forwarding: ForwardingAllowed = ON,
  before: readonly HistoryRecord[] = [],
): readonly HistoryRecord[] => [
  ...bootstrapped({ forwarding }),
  ...before,
  call(9, 900, N2, given),
  reply(9, 905, 200, N2, 12, { servedBy: N0, forwarded: cause, nodeApplied: walIndex(6) }),
]

describe('forwarding-allowed', () => {
  test.each<readonly [ForwardCause, Partial<CallRecord>]>([
    ['header', { forward: 'forward' }],
    ['inconsistent-header', { forward: 'inconsistent', index: ['unknown'] }],
    ['new-token', { token: serviceToken('t1', 7) }],
    ['new-token', { bodyToken: serviceToken('t1', 7) }],
    ['write', { method: 'POST' }],
    ['rpc', { method: 'POST' }],
  ])('holds for %s with %o', (cause, given) => expectHeld(forwarded(cause, given)))

  test.each<readonly [ForwardCause, Partial<CallRecord>, string]>([
    ['header', {}, 'there was no X-Vault-Forward'],
    ['inconsistent-header', { index: ['unknown'] }, 'there was no X-Vault-Inconsistent'],
    ['inconsistent-header', { forward: 'inconsistent' }, 'had applied what X-Vault-Index requires (index 6)'],
    ['new-token', { token: serviceToken('t1', 6) }, 'had applied what the token requires (index 6)'],
    ['new-token', { token: { type: 'batch' } }, 'had applied what the token requires (index 6)'],
    ['write', {}, 'a GET writes nothing'],
    ['rpc', {}, 'the GET stored nothing'],
  ])('is violated for %s with %o', (cause, given, problem) =>
    expectViolated(
      forwarded(cause, given),
      '+0.905 s: n2 forwarded GET secret/data/a with ',
      ` (${cause}), but ${problem} (call 9). Expected n2 to serve it.`,
    ),
  )

  test.each(['write', 'primary'] as const)('cannot judge %s for a transit key that was not rotated', (cause) => {
    expectNotExercised(forwarded(cause, { path: 'transit/keys/a' }))
    for (const path of ['transit/cache-config', 'secret/data/keys/api'])
      expectViolated(forwarded(cause, { path }), 'a GET writes nothing')
  })

  test('is violated if the settings do not allow it', () => {
    expectViolated(forwarded('header', { forward: 'forward' }, OFF), 'allow_forwarding_via_header is off')
    const inconsistent = { forward: 'inconsistent', index: ['unknown'] } as const
    expectViolated(forwarded('inconsistent-header', inconsistent, OFF), 'allow_forwarding_via_header is off')
    expectViolated(forwarded('new-token', { token: serviceToken('t1', 7) }, OFF), 'allow_forwarding_via_token is off')
  })

  test('is violated for X-Vault-Inconsistent if the index is applied', () => {
    const withIndex = (local: number) => {
      const value = indexValue(local)
      const given = { forward: 'inconsistent', index: [value] } as const
      return forwarded('inconsistent-header', given, ON, indexReturned(1, 100, value))
    }
    expectHeld(withIndex(7))
    expectViolated(withIndex(6))
  })

  test('is violated for a use limit if the token has none', () => {
    expectHeld(forwarded('limited-use', { token: T1 }, ON, createToken(1, 100, 6, 'h1', { uses: 2 })))
    expectViolated(
      forwarded('limited-use', { token: T1 }, ON, createToken(1, 100, 6, 'h1')),
      'the token has no use limit',
    )
    expectNotExercised(forwarded('limited-use', { token: T1 }))
  })

  test('ignores other causes, and servers that do not report one', () => {
    expectNotExercised(forwarded('always', {}))
    expectNotExercised([...forwarded('header', {}).slice(0, -1), clientReply(9, 905, 200)])
  })
})
