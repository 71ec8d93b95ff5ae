/** `given.requests` can read, and use `values` and what the earlier ones have saved. */

import { simulate } from 'fourtwelve'
import { expect, test } from 'vitest'
import { APPROLE_SETUP, USES_APPROLE } from '../../../../test/kit/approle-setup.ts'
import { runJson, runOn } from './run/files.ts'

test('the standard setup of AppRole needs no fixed IDs', async () => {
  expect(await runJson(USES_APPROLE)).toMatchObject({ code: 0, verdict: 'pass', counters: { jobs: 2, failed_jobs: 0 } })
})

test('a mitigation changes the role that `given` writes, and not the request that reads it', async () => {
  const text = USES_APPROLE.replace('data.type: service', 'data.type: batch')
  expect(await runJson(text, '--mitigation', 'batch')).toMatchObject({ code: 0, counters: { failed_jobs: 0 } })
})

test('other `values` give another cluster, although runs share the ones that they have prepared', async () => {
  for (const color of ['red', 'blue']) {
    const text = `values: { color: ${color} }
duration: 1s
given: { requests: [{ put: 'secret/data/\${color}', body: { data: { a: b } } }] }
clients: [{ name: app, arrival: { rate: 1/s }, flow: [{ get: secret/data/${color} }] }]`
    expect((await runOn(text, 'sweep', '--over', 'lag=1ms', '--only', 'none', '--jobs', '1')).code).toBe(0)
  }
})

test('`$${name}` is literal in a request, and `${name}` in a secret', async () => {
  const text = `given:
  secrets: { secret/data/a: { v: '\${x}' } }
  requests: [{ put: secret/data/b, body: { data: { v: '$\${x}' } } }]
steps:
  - { get: secret/data/a, node: n0, expect: { body: { data.data.v: '$\${x}' } } }
  - { get: secret/data/b, node: n0, expect: { body: { data.data.v: '$\${x}' } } }`
  expect((await runJson(text)).code).toBe(0)
})

test.each([
  ['{ get: secret/data/none, save: { a: data.a } }, { put: "secret/data/${a}" }', 'GET secret/data/none returned 404'],
  ['{ get: sys/mounts, save: { a: data.a } }, { put: "secret/data/${a}" }', 'sys/mounts has no data.a'],
  ['{ get: sys/mounts, token: none }', 'GET sys/mounts returned 403'],
])('the first request that fails is the error: %s', async (requests, message) => {
  const { code, err } = await runOn(`given: { requests: [${requests}] }\nsteps: [{ wait: 1s }]`, 'run')
  expect([code, err]).toEqual([4, expect.stringMatching(`given.requests.0: .*${message}`)])
})

test('a cluster without a scenario can pass the IDs to its program in a secret', async () => {
  const publish = { put: 'secret/data/ids', body: { data: { role_id: '${role}', secret_id: '${secret}' } } }
  await simulate({ given: { requests: [...APPROLE_SETUP, publish] } }, async ({ url, token }) => {
    const read = await fetch(`${url}/v1/secret/data/ids`, { headers: { 'X-Vault-Token': token } })
    const body = JSON.stringify((await read.json()).data.data)
    expect(await fetch(`${url}/v1/auth/approle/login`, { method: 'POST', body })).toHaveProperty('status', 200)
  })
})

test('a program under `simulate` logs in with a role of `approles`', async () => {
  const given = { approles: { ci: { token_policies: ['app'] } } }
  await simulate({ given }, async ({ url }) => {
    const body = JSON.stringify({ role_id: 'ci', secret_id: 'ci' })
    const login = await fetch(`${url}/v1/auth/approle/login`, { method: 'POST', body })
    expect((await login.json()).auth.token_policies).toEqual(['app', 'default'])
  })
})
