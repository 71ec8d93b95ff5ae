import { simulate, type SimulateOptions } from '@fourtwelve/test-cluster/fixture'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { createClient, given, readAsNewUser } from './simulated-client.ts'

const post = (url: string, token: string, path: string, data: object): Promise<Response> =>
  fetch(`${url}/v1/${path}`, { method: 'POST', headers: { 'X-Vault-Token': token }, body: JSON.stringify({ data }) })

test.each<[SimulateOptions, (number | null)[]]>([
  [{ faults: [{ fault: 'overload', request: 1, for: '300ms' }] }, [503, 503, 200]],
  [{ faults: [{ fault: 'rate-limit', request: 1, for: '1ms' }] }, [429, 200]],
  [{ faults: [{ fault: 'redirect', request: 1 }] }, [307, 307, 200]],
  [{ faults: [{ fault: 'lost-response', request: 1 }] }, [null, 200]],
  [{ route: ['n1'], healthCheck: '300ms', faults: [{ fault: 'crash', node: 'n1', request: 1 }] }, [502, 502, 200]],
  [{ route: ['n1'], healthCheck: '300ms', faults: [{ fault: 'kill', node: 'n1', request: 1 }] }, [502, 502, 200]],
])('%j gives a write the statuses %j', async (options, statuses) => {
  await simulate({ lag: '0s', route: [], given, ...options }, async ({ url, token, requests }) => {
    await createClient(url, 5).write(token, 1)
    expect(requests().map(({ status }) => status)).toEqual(statuses)
  })
})

test.each([
  ['worst-case', 'west/n1', 200],
  ['worst-case', 'east/n1', 502],
  ['active', 'west/n1', 200],
  ['active', 'west/n2', 200],
  ['active', 'east/n0', 502],
])('after an election in west, the route %s and a crash of %s give %i', async (route, node, status) => {
  const faults = [
    { fault: 'step-down', request: 1, node: 'west/n0' },
    { fault: 'crash', request: 2, node },
  ]
  const options = { clusters: 2, lag: '0s', route: [route], healthCheck: '2s', faults, allow: ['failed-requests'] }
  await simulate(options, async ({ url, token }) => {
    const read = () => fetch(`${url}/v1/sys/mounts`, { headers: { 'X-Vault-Token': token } })
    await read()
    await new Promise((resolve) => setTimeout(resolve, 5_000))
    expect((await read()).status).toBe(status)
  })
})

test('a program may go on without a response to sys/leader', () =>
  simulate({ route: [], faults: [{ fault: 'redirect', request: 1 }] }, async ({ url }) => {
    expect((await fetch(`${url}/v1/sys/leader`, { redirect: 'manual' })).status).toBe(307)
  }))

test('the error of a run lists an election', async () => {
  const run = simulate({ route: [], faults: [{ fault: 'step-down', request: 1 }] }, async ({ url }) => {
    await fetch(`${url}/v1/sys/health`)
    await new Promise((resolve) => setTimeout(resolve, 1_000))
    throw new Error('the program failed')
  })
  await expect(run).rejects.toThrow('n1 is elected')
})

test('another write to the same path does not make up for an ignored one', async () => {
  const faults = [{ fault: 'overload', request: 1, for: '0s' }] as const
  const run = simulate({ route: [], given, faults }, async ({ url, token }) => {
    for (const count of [1, 2]) await post(url, token, 'secret/data/app', { count })
  })
  await expect(run).rejects.toThrow('request 1 (POST secret/data/app) got 503 and never succeeded')
})

test('an immediate retry may have a new timestamp', async () => {
  const faults = [{ fault: 'pause', request: 1, node: 'n1', for: '100s' }] as const
  await simulate({ route: ['n1', 'active'], given, faults }, async ({ url, token }) => {
    const write = async () => (await post(url, token, 'secret/data/app', { at: Date.now() })).status
    expect([await write(), await write()]).toEqual([504, 200])
  })
})

test.each([
  ['lost-response', 'DELETE', 'secret/data/app', 'secret/data/app', true],
  ['lost-response', 'POST', 'sys/auth/approle', 'sys/auth', true],
  ['overload', 'DELETE', 'secret/data/absent', 'secret/data/absent', true],
  ['overload', 'DELETE', 'secret/data/app', 'secret/data/app', false],
  ['overload', 'POST', 'sys/auth/approle', 'sys/auth', false],
] as const)('after %s at %s %s, a read of %s is enough: %s', async (fault, method, path, read, isEnough) => {
  const run = simulate({ route: ['active'], given, faults: [{ fault, request: 1 }] }, async ({ url, token }) => {
    const headers = { 'X-Vault-Token': token }
    const write = { method, headers, body: '{"type":"approle"}' }
    await fetch(`${url}/v1/${path}`, write).catch(() => null)
    await fetch(`${url}/v1/${read}`, { headers })
  })
  await (isEnough ? run : expect(run).rejects.toThrow('never succeeded'))
})

test('an ignored request that is not simulated fails the run, unless that is allowed', async () => {
  const run = (allow: SimulateOptions['allow'] = []) =>
    simulate({ route: [], allow }, ({ url, token }) =>
      fetch(`${url}/v1/sys/mounts/pki`, {
        method: 'POST',
        headers: { 'X-Vault-Token': token },
        body: '{"type":"pki"}',
      }),
    )
  await expect(run()).rejects.toThrow('is not simulated')
  await run(['not-simulated'])
})

test('a service can be tested through its own port', async () => {
  await simulate({ lag: '1s', route: [], given }, async ({ url }) => {
    const uptime = process.uptime()
    const app = createServer((_, reply) => void readAsNewUser(url, 5).then((count) => reply.end(String(count))))
    await once(app.listen(0, '127.0.0.1'), 'listening')
    expect(await (await fetch(`http://127.0.0.1:${(app.address() as AddressInfo).port}`)).text()).toBe('0')
    app.close().closeAllConnections()
    expect(process.uptime() - uptime).toBeCloseTo(1.75, 1)
  })
})

test.each([
  [1_000, true],
  [0, false],
])('a write is executed after its timeout, and a read %i ms later is enough: %s', async (wait, isEnough) => {
  const faults = [{ fault: 'pause', request: 1, node: 'n0', for: '300ms' }] as const
  const run = simulate({ lag: '0s', route: ['n0', 'n1'], faults }, async ({ url, token }) => {
    const headers = { 'X-Vault-Token': token }
    const write = { method: 'POST', headers, body: '{"type":"approle"}', signal: AbortSignal.timeout(100) }
    await fetch(`${url}/v1/sys/auth/approle`, write).catch(() => null)
    await new Promise((resolve) => setTimeout(resolve, wait))
    await fetch(`${url}/v1/sys/auth`, { headers })
    await new Promise((resolve) => setTimeout(resolve, 1_000))
  })
  await (isEnough ? run : expect(run).rejects.toThrow('never succeeded'))
})

test('a 412 for the token in a body violates no invariant in a namespace', async () => {
  await simulate({ lag: '500ms', route: ['n0', 'n0', 'n1'], allow: ['failed-requests'] }, async ({ url, token }) => {
    await post(url, token, 'sys/namespaces/team', {})
    await new Promise((resolve) => setTimeout(resolve, 2_000))
    const send = (path: string, body: object) =>
      fetch(`${url}/v1/team/${path}`, {
        method: 'POST',
        headers: { 'X-Vault-Token': token },
        body: JSON.stringify(body),
      })
    const { auth } = await (await send('auth/token/create', { policies: ['default'] })).json()
    expect((await send('auth/token/lookup', { token: auth.client_token })).status).toBe(412)
  })
})

test('a login that still sends a revoked token violates no invariant in a namespace', async () => {
  await simulate({ route: ['active'] }, async ({ url, token }) => {
    const send = (path: string, body: object, as = token) =>
      fetch(`${url}/v1/team/${path}`, { method: 'POST', headers: { 'X-Vault-Token': as }, body: JSON.stringify(body) })
    await post(url, token, 'sys/namespaces/team', {})
    await send('sys/auth/userpass', { type: 'userpass' })
    await send('auth/userpass/users/app', { password: 'pw' })
    const { auth } = await (await send('auth/userpass/login/app', { password: 'pw' })).json()
    await send('auth/token/revoke-self', {}, auth.client_token)
    expect((await send('auth/userpass/login/app', { password: 'pw' }, auth.client_token)).status).toBe(200)
  })
})

test.each(['vault', 'n0'])('the redirects of a request to %s lead to new URLs, and keep its query', (host) =>
  simulate({ route: [], given, faults: [{ fault: 'redirect', request: 1 }] }, async ({ url, token }) => {
    const visited = [`${url.replace('vault', host)}/v1/secret/data/app?version=1`]
    const follow = () => fetch(visited.at(-1), { redirect: 'manual', headers: { 'X-Vault-Token': token } })
    for (let count = 0; count < 2; count++) visited.push((await follow()).headers.get('location'))
    expect(new Set(visited).size).toBe(3)
    expect(visited[2]).toContain('?version=1&')
    expect(await (await follow()).json()).toMatchObject({ data: { data: { count: 0 } }, warnings: null })
  }),
)

test.each([
  ['its repetition', '3s', 'secret/data/app', null, true],
  ['the same request at the same time', '0s', 'secret/data/app', null, false],
  ['another request', '3s', 'sys/mounts', null, false],
  ['a repetition that is denied', '3s', 'secret/data/app', 'wrong', false],
])('an open request is followed by %s', async (_, wait, path, otherToken, passes) => {
  const faults = [{ fault: 'pause', request: 1, node: 'n1' }] as const
  const run = simulate({ route: ['n1', 'n0'], given, faults }, async ({ url, token, sleep }) => {
    void fetch(`${url}/v1/secret/data/app`, { headers: { 'X-Vault-Token': token } })
    await sleep(wait)
    await fetch(`${url}/v1/${path}`, { headers: { 'X-Vault-Token': otherToken ?? token } })
  })
  await (passes ? run : expect(run).rejects.toThrow('before request 1 (GET secret/data/app on n1) had a response'))
})

test.each([
  ['secret/data/app', '{"data":{"v":1}}', '', '{"data":{"v":1}}', true],
  ['secret/data/app', '{"data":{"v":1}}', '', '{"data":{"v":2}}', false],
  ['secret/data/app', null, '?version=9', null, false],
  ['sys/health', null, '', null, true],
])('an open request to %s with %s is repeated by "%s" with %s: %s', async (path, body, query, laterBody, passes) => {
  const faults = [{ fault: 'pause', request: 1, node: 'n1' }] as const
  const run = simulate({ given, faults }, async ({ address, token, sleep }) => {
    const options = { method: body === null ? 'GET' : 'POST', headers: { 'X-Vault-Token': token } }
    void fetch(`${address('n1')}/v1/${path}`, { ...options, body })
    await sleep('3s')
    await fetch(`${address('n2')}/v1/${path}${query}`, { ...options, body: laterBody })
  })
  await (passes ? run : expect(run).rejects.toThrow('had a response'))
})
