import type { ReplyRecord, TokenRecord } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { failures, simulateText, type SimulatedText } from './simulate-text.ts'

/** The calls and replies of all requests, in order. */
const exchanges = ({
  calls,
  replies,
}: SimulatedText): { path: string; named: TokenRecord | undefined; made: ReplyRecord['token'] }[] =>
  calls.map(({ id, path, bodyToken }) => ({
    path,
    named: bodyToken,
    made: replies.find((reply) => reply.id === id)?.token ?? null,
  }))

describe('the history of a run', () => {
  test('has the switches of the servers', () => {
    const { runs } = simulateText(`question: q
server: { switches: { storage: consul, multiple_indexes: any } }
steps: [{ get: sys/health, node: n0, expect: 200 }]
`)
    expect(runs.map(({ switches }) => switches)).toMatchObject([
      { storage: 'consul', multiple_indexes: 'any', edition: 'enterprise', invalid_index: '412' },
    ])
  })

  test('has the token in the reply to a login or creation, but not to a renewal', () => {
    const result = simulateText(`question: q
steps:
  - { post: auth/token/create, node: n0, body: { policies: [default], ttl: 1h }, save: { tok: auth.client_token, acc: auth.accessor }, expect: 200 }
  - { post: auth/token/renew-self, node: n0, token: tok, body: { increment: 2h }, expect: { status: 200, body: { auth.client_token: '\${tok}' } } }
  - { post: auth/token/renew, node: n0, body: { token: '\${tok}' }, expect: { status: 200, body: { auth.client_token: '\${tok}' } } }
  - { post: auth/token/renew-accessor, node: n0, body: { accessor: '\${acc}' }, expect: 200 }
  - { get: auth/token/lookup-self, node: n0, token: tok, expect: 200 }
  - { post: auth/token/create, node: n0, token: tok, body: { policies: [default] }, expect: 403 }
`)
    expect(failures(result)).toEqual([])
    const [create, ...others] = exchanges(result)
    expect(create?.made).toMatchObject({ type: 'service' })
    expect(others.map(({ made }) => made)).toEqual([null, null, null, null, null])
  })

  test('has the token in the body or query of requests that check it', () => {
    const result = simulateText(`question: q
steps:
  - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - { post: auth/token/lookup, node: n0, body: { token: '\${tok}' }, expect: 200 }
  - { get: auth/token/lookup, node: n0, query: { token: '\${tok}' }, expect: 200 }
  - { post: auth/token/lookup, node: n0, expect: 200 }
  - { put: secret/data/a, node: n0, body: { data: { v: 1 }, token: '\${tok}' }, expect: 200 }
  - { post: auth/token/revoke-orphan, node: n0, body: { token: '\${tok}' }, expect: 204 }
`)
    expect(failures(result)).toEqual([])
    const [create, ...others] = exchanges(result)
    const tok = create?.made
    expect(others).toEqual([
      { path: 'auth/token/lookup', named: tok, made: null },
      { path: 'auth/token/lookup', named: tok, made: null },
      { path: 'auth/token/lookup', named: { type: 'none' }, made: null },
      { path: 'secret/data/a', named: undefined, made: null },
      { path: 'auth/token/revoke-orphan', named: tok, made: null },
    ])
  })

  test.each([
    ['vault', 'read-your-writes', 'held'],
    ['openbao', 'bao-hvac-forward', 'held'],
    ['openbao', 'read-your-writes', 'not-exercised'],
  ])('says whether a client keeps its highest index after a late response: %s, %s', (dialect, mitigation, verdict) => {
    const { invariants } = simulateText(`question: q
dialect: ${dialect}
lag: 300ms
duration: 2s
clients:
  - name: app
    sessions: 1
    arrival: { rate: 2.5/s }
    routing: round-robin
    mitigation: ${mitigation}
    flow: [{ put: secret/data/app, body: { data: { v: 1 } } }, { get: secret/data/app, node: n1 }]
`)
    expect(invariants.find(({ name }) => name === 'session-index-monotonic')?.verdict).toBe(verdict)
  })

  test('lets the invariants check a 412 for a token in the body', () => {
    const { invariants, replies } = simulateText(`question: q
lag: 400ms
steps:
  - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - { post: auth/token/lookup, node: n1, body: { token: '\${tok}' }, expect: 412 }
  - { post: auth/token/renew, node: n1, body: { token: '\${tok}' }, expect: 412 }
  - { wait: 500ms }
  - { post: auth/token/lookup, node: n1, body: { token: '\${tok}' }, expect: 200 }
`)
    expect(replies.map(({ status }) => status)).toEqual([200, 412, 412, 200])
    expect(invariants.find(({ name }) => name === '412-justified')).toMatchObject({ verdict: 'held', checked: 2 })
    expect(invariants.find(({ name }) => name === 'token-index-applied')).toMatchObject({
      verdict: 'held',
      checked: 1,
    })
  })
})
