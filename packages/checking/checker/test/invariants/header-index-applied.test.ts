import { walIndex, type HistoryRecord, type RunRecord } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { checking } from '../checking.ts'
import {
  bootstrap,
  call,
  clientReply,
  CLUSTER,
  type Given,
  indexReturned,
  indexValue,
  N0,
  N2,
  renumber,
  reply,
  run,
  withSwitches,
} from '../history.ts'

const { check, expectHeld, expectNotExercised, expectViolated } = checking('header-index-applied')

const I412 = indexValue(412)

/** s7 receives index 412 from n0. s9 sends it to n2, which returns `status` from index `applied`. */
const required = (status: number, applied: number, given: Given = {}): readonly HistoryRecord[] => [
  run(given.run),
  ...indexReturned(1, 3100, I412),
  call(2, 3120, N2, { index: [I412], ...given.call }),
  reply(2, 3140, status, N2, applied, given.reply),
]

describe('header-index-applied', () => {
  test('ignores requests without X-Vault-Index', () =>
    expectNotExercised([run(), ...indexReturned(1, 1, I412), call(2, 3, N2), reply(2, 4, 200, N2, 0)]))

  test('holds if the node has applied the index', () => expectHeld(required(200, 412)))

  test('is violated by a response from an older state', () => {
    const history = required(200, 409)
    expect(check(history).counterexample).toEqual({
      t: 3_140_000,
      explanation:
        '+3.101 s: n0 returned X-Vault-Index 412 (call 1). ' +
        '+3.140 s: n2 returned 200 for GET secret/data/a with X-Vault-Index 412, ' +
        'but had applied only index 409 (call 2). Expected 412 or forwarding.',
      records: history.slice(2),
    })
  })

  test('checks a forwarded request by the node that served it', () => {
    const forwarded = { servedBy: N0, forwarded: 'inconsistent-header', nodeApplied: walIndex(409) } as const
    expectHeld(required(200, 412, { reply: forwarded }))
    expectViolated(required(200, 411, { reply: forwarded }))
  })

  test('ignores an index from before the log was renumbered, and requests that were pending then', () => {
    const history = required(200, 409)
    const renumbered = [renumber(3110, 'restore', 1), ...bootstrap(3110, 16)]
    expectNotExercised([...history.slice(0, -2), ...renumbered, ...history.slice(-2)])
    expectNotExercised([...history.slice(0, -1), ...renumbered, ...history.slice(-1)])
    const issuedAgain = [...renumbered, ...indexReturned(9, 3112, I412)]
    expectViolated([...history.slice(0, -2), ...issuedAgain, ...history.slice(-2)])
  })

  test('after a restore, ignores only a value that the client had before it was issued again', () => {
    const restored = [run(), ...indexReturned(1, 3100, I412), renumber(3110, 'restore', 1), ...bootstrap(3110, 16)]
    const [before, meanwhile] = [indexReturned(8, 3112, I412), indexReturned(9, 3125, I412)]
    const sent = call(2, 3120, N2, { index: [I412] })
    const [stale, echoing] = [reply(2, 3140, 200, N2, 409), reply(2, 3140, 200, N2, 409, { index: I412 })]
    expectNotExercised([...restored, sent, ...meanwhile, stale])
    expectNotExercised([...restored, sent, echoing])
    expectViolated([...restored, ...before, sent, ...meanwhile, stale])
    expectViolated([...restored, ...before, sent, echoing])
  })

  test('checks every one of several values', () => {
    const index = [indexValue(3), I412, indexValue(5)]
    const issued = [...indexReturned(10, 1, indexValue(3)), ...indexReturned(11, 2, indexValue(5))]
    const [first, ...others] = required(200, 411, { call: { index } })
    expectViolated([first ?? run(), ...issued, ...others])
  })

  test.each([403, 404])('checks a %d too: it may come from an older state', (status) => {
    expectViolated(required(status, 411, { reply: { errors: ['permission denied'] } }))
    expectHeld(required(status, 412, { reply: { errors: ['permission denied'] } }))
  })

  test.each([400, 412, 307, 429, 500, 503])('ignores a %d, which may come from before the check', (status) =>
    expectNotExercised(required(status, 0)),
  )

  test('checks logins', () => expectViolated(required(200, 0, { call: { path: 'auth/userpass/login/bob' } })))

  test.each(['sys/health', 'sys/leader', 'sys/seal-status', 'sys/init'])(
    'ignores %s, which does not check X-Vault-Index',
    (path) => expectNotExercised(required(200, 0, { call: { path } })),
  )

  test('ignores foreign, forged, malformed and other values that were not issued', () => {
    const forged = `${I412.slice(0, -3)}${I412.at(-3) === 'A' ? 'B' : 'A'}${I412.slice(-2)}`
    const foreign = indexValue(412, { cluster: 'c0ffee00-0000-4000-8000-000000000000' })
    for (const value of [forged, foreign, 'nonsense', '', indexValue(413)]) {
      expectNotExercised(required(200, 0, { call: { index: [value] } }))
    }
  })

  test.each(['c1:412', indexValue(412, { cluster: 'another' }), indexValue(412, { cluster: `${CLUSTER}x7` })])(
    'ignores the issued value %s, which is not in the format of this cluster',
    (value) => {
      const sent = [call(2, 3, N2, { index: [value] }), reply(2, 4, 200, N2, 0)]
      expectNotExercised([run(), ...indexReturned(1, 1, value), ...sent])
    },
  )

  test('ignores the Community edition, but checks Consul storage', () => {
    expectNotExercised(required(200, 0, { run: withSwitches({ edition: 'community' }) }))
    expectViolated(required(200, 0, { run: withSwitches({ storage: 'consul' }) }))
  })

  test('ignores servers that do not report their state', () =>
    expectNotExercised([...required(200, 0).slice(0, -1), clientReply(2, 4, 200)]))

  test('reads the index from values of every cluster', () => {
    const index = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER })
    fc.assert(
      fc.property(fc.stringMatching(/^[a-z0-9-]{1,40}$/), index, (cluster, local) => {
        const value = indexValue(local, { cluster })
        const history = (applied: number): readonly HistoryRecord[] => [
          run({ cluster: cluster as RunRecord['cluster'] }),
          ...indexReturned(1, 1, value),
          call(2, 3, N2, { index: [value] }),
          reply(2, 4, 200, N2, applied),
        ]
        expectHeld(history(local), 1)
        expectViolated(history(local - 1))
      }),
    )
  })

  test('reads the value of a published example', () => {
    const published =
      'djE6OWY4MmUwM2ItNzFmYi05N2E2LTljNWEtNDZmYTY3MTVkNmU0OjEwMDA6MDo2NTI0MjhkZTY3' +
      'MjM2YWExMzRjODY4MjM4MzllMWUzMjA5MTkwYmNlZTNlOGIwOGNmMWIwM2E0NGUzMGRiODJh'
    const history = (applied: number) => [
      run(),
      ...indexReturned(1, 1, published),
      call(2, 3, N2, { index: [published] }),
      reply(2, 4, 200, N2, applied),
    ]
    expectHeld(history(1000))
    expectViolated(history(999))
  })
})

describe('header-index-applied if one of several values is enough', () => {
  const index = [indexValue(3), I412, indexValue(5)]
  const sending = (applied: number, values: readonly string[] = index) => {
    const switches = withSwitches({ multiple_indexes: 'any' })
    const [first, ...others] = required(200, applied, { call: { index: values }, run: switches })
    const issued = [...indexReturned(10, 1, indexValue(3)), ...indexReturned(11, 2, indexValue(5))]
    return [first ?? run(), ...issued, ...others]
  }

  test('is violated only if none is applied', () => {
    expectHeld(sending(412))
    expectHeld(sending(3))
    expectViolated(sending(2), 'n2 returned 200 for GET secret/data/a with X-Vault-Index 3')
    expectViolated(sending(411, [I412]))
  })

  test('ignores a request with an unknown value, which may be the applied one', () => {
    expectNotExercised(sending(2, [I412, 'nonsense']))
    expectHeld(sending(412, [I412, 'nonsense']))
  })
})
