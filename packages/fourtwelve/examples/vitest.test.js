import { startCluster } from 'fourtwelve'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'

/** @type {import('fourtwelve').TestCluster} */
let cluster
beforeAll(async () => {
  cluster = await startCluster({ lag: '1s' })
}, 30_000)
beforeEach(() => cluster.reset())
afterAll(() => cluster.stop())

/**
 * Replace this with your own client. It retries until the response is a success, for five seconds.
 * @param {string} method
 * @param {string} path
 * @param {string} token
 * @param {object} [body]
 */
async function request(method, path, token, body) {
  for (let attempt = 1; ; attempt++) {
    const options = { method, headers: { 'X-Vault-Token': token }, body: JSON.stringify(body) }
    const response = await fetch(`${cluster.url}/v1/${path}`, options).catch(() => null)
    if (response?.ok) return JSON.parse(await response.text())
    if (attempt === 50) throw new Error(`${method} ${path}: ${response?.status ?? 'no response'}`)
    await new Promise((done) => setTimeout(done, 100))
  }
}

test('my client survives a 412', async () => {
  const { auth } = await request('POST', 'auth/token/create', cluster.token, { policies: ['default'] })
  // The load balancer sends this to a standby, which does not have the token yet.
  const { data } = await request('GET', 'auth/token/lookup-self', auth.client_token)
  expect(data.policies).toEqual(['default'])
})

test('my client survives a failover', async () => {
  await cluster.kill('active')
  const { data } = await request('POST', 'secret/data/app', cluster.token, { data: { color: 'blue' } })
  expect(data.version).toBeGreaterThan(0)
})
