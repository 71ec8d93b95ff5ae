/** The switches `invalid_token: accepted` and `kv_preflight` (docs/vault/requests.md#wrong-hmac). */

import { expect, test } from 'vitest'
import { failures, simulateText } from './simulate-text.ts'

const CREATE = {
  node: 'n0',
  post: 'auth/token/create',
  body: { policies: ['app'] },
  save: { tok: 'auth.client_token' },
}
const given = { policies: { app: 'path "secret/*" { capabilities = ["read"] }' } }

function check(server: object, steps: readonly object[], values = {}) {
  const result = simulateText(
    JSON.stringify({ topology: { standbys: 1 }, lag: '1s', given, values, server, steps: [CREATE, ...steps] }),
  )
  expect(failures(result)).toEqual([])
  expect(result.invariants.flatMap(({ counterexample }) => counterexample?.explanation ?? [])).toEqual([])
  return result
}

// The rule is docs/vault/requests.md#kv-preflight.
test.each([
  ['412', {}, 412],
  ['403', {}, 403],
  ['403', { allow_forwarding_via_token: 'new_token' }, 200],
])('kv_preflight %s with %j answers a new token with %i', (kv_preflight, replication, status) => {
  const preflight = { node: 'n1', get: 'sys/internal/ui/mounts/secret/app', token: 'tok' }
  check({ switches: { kv_preflight }, replication }, [
    { ...preflight, expect: status },
    { wait: '2s' },
    { ...preflight, expect: 200 },
  ])
})

test.each([
  ['403', 403],
  ['accepted', 200],
])('invalid_token %s answers a wrong HMAC with %i where the node has the token', (invalid_token, status) => {
  const server = { switches: { invalid_token } }
  const token = check(server, []).run.steps[0].reply.body.auth.client_token
  const changed = token.slice(0, 15) + (token[15] === 'A' ? 'B' : 'A') + token.slice(16)
  const lookUp = (node: string, expected: number) => ({
    node,
    get: 'auth/token/lookup-self',
    token: 'changed',
    expect: expected,
  })
  check(server, [lookUp('n0', status), lookUp('n1', 403), { wait: '2s' }, lookUp('n1', status)], { changed })
})
