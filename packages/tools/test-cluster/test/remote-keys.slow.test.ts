/** `jwks_url` and `oidc_discovery_url`, with key servers of the test on loopback. */

import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { afterAll, describe, expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { createCertificate } from '../dist/cluster/self-signed-certificate.js'
import { startCluster, type StartOptions } from '../dist/fixture/start-cluster.js'

/** The reserved ending `.invalid` names no machine. */
const ELSEWHERE = 'https://keys.invalid'
const ROLE = { role_type: 'jwt', user_claim: 'sub', bound_subject: 'job' }

function createSigner(kid: string) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')
  const text = `${encode({ alg: 'ES256', kid })}.${encode({ sub: 'job', nbf: 1, exp: Math.round(Date.now() / 1000) + 3600 })}`
  const signature = sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' })
  return { jwk: { ...publicKey.export({ format: 'jwk' }), kid }, jwt: `${text}.${signature.toString('base64url')}` }
}

const servers: Server[] = []
afterAll(() => servers.forEach((server) => server.close().closeAllConnections()))

/** A path without a document gets 404, and one with a text is redirected there. `/silent` gets nothing. */
async function startKeyServer(tls?: { key: string; cert: string }) {
  const documents = new Map<string, object | string>()
  const asked: string[] = []
  const handle: RequestListener = ({ url = '' }, response) => {
    asked.push(url)
    const document = documents.get(url)
    if (typeof document === 'string') response.writeHead(302, { location: document }).end()
    else if (url !== '/silent') response.writeHead(document === undefined ? 404 : 200).end(JSON.stringify(document))
  }
  const server = tls === undefined ? createServer(handle) : createTlsServer(tls, handle)
  servers.push(server)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { documents, asked, url: `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

async function start(options: StartOptions = {}, config?: Record<string, string>) {
  const requests = [
    { put: 'sys/auth/jwt', body: { type: 'jwt' } },
    { put: 'auth/jwt/role/job', body: ROLE },
    ...(config === undefined ? [] : [{ put: 'auth/jwt/config', body: config }]),
  ]
  // On a busy machine, a node's first TLS connection can block it for longer than the default election timeout of 1 s.
  const usual = { standbys: 1, lag: '0s', storage: 'memory', config: { election_timeout: '20s' } } as const
  const cluster = await startCluster({ ...usual, given: { requests }, ...options })
  async function put(path: string, body: object, token: string, node: string) {
    const response = await send(cluster.address(node), `auth/jwt/${path}`, { method: 'PUT', token, body })
    return response.ok ? 'ok' : `${response.status} ${response.body.errors.join()}`
  }
  return Object.assign(cluster, {
    configure: (body: object, token = cluster.token) => put('config', body, token, 'n1'),
    logIn: (jwt: string, node = 'n0') => put('login', { role: 'job', jwt }, '', node),
  })
}

describe.concurrent('keys at a URL', () => {
  test.each(['vault', 'openbao'] as const)('follow a rotation, and outlast their server, on %s', async (dialect) => {
    const [first, second, stranger] = [createSigner('a'), createSigner('b'), createSigner('a')]
    const { url, documents, asked } = await startKeyServer()
    await using cluster = await start({ dialect })
    documents.set('/keys', { keys: [{ kty: 'oct', k: 'AA' }, null, first.jwk] })
    expect(await cluster.configure({ jwks_url: `${url}/keys` })).toBe('ok')
    expect([await cluster.logIn(first.jwt), asked.length]).toEqual(['ok', 1])
    expect(await cluster.logIn(stranger.jwt)).toMatch(/^400 .*failed to verify id token signature$/)
    documents.set('/keys', { keys: [second.jwk] })
    await cluster.waitUntilApplied('n1')
    expect(await cluster.logIn(second.jwt, 'n1')).toBe('ok')
    documents.clear()
    expect(await cluster.logIn(first.jwt, 'n1')).toMatch(/^400 .*get keys failed: 404 Not Found$/)
    expect(await cluster.logIn(second.jwt, 'n1')).toBe('ok')
  })

  test('serve a login on a Consul standby that has not yet applied their URL', async () => {
    const { jwk, jwt } = createSigner('a')
    const { url, documents } = await startKeyServer()
    documents.set('/keys', { keys: [jwk] })
    await using cluster = await start({ standbys: 2, switches: { storage: 'consul' } })
    await cluster.slowDisk('n1', '500ms')
    const body = { jwks_url: `${url}/keys` }
    const configured = await send(cluster.address('n0'), 'auth/jwt/config', {
      method: 'PUT',
      token: cluster.token,
      body,
    })
    expect([configured.ok, await cluster.logIn(jwt, 'n1')]).toEqual([true, 'ok'])
  })

  test('are fetched by a standby for an inline login', async () => {
    const { jwk, jwt } = createSigner('a')
    const { url, documents } = await startKeyServer()
    documents.set('/keys', { keys: [jwk] })
    await using cluster = await start({ dialect: 'openbao' }, { jwks_url: `${url}/keys` })
    const headers = new Headers({ 'X-Vault-Inline-Auth-Path': 'auth/jwt/login' })
    for (const [key, value] of Object.entries({ role: 'job', jwt }))
      headers.set(
        `X-Vault-Inline-Auth-Parameter-${key}`,
        Buffer.from(JSON.stringify({ key, value })).toString('base64url'),
      )
    const hash = () => send(cluster.address('n1'), 'sys/tools/hash', { body: '{"input":"YQ=="}', headers })
    expect((await hash()).status).toBe(200)
    headers.delete('X-Vault-Inline-Auth-Parameter-role')
    expect((await hash()).headers.get('X-Vault-Inline-Auth-Failed')).toBe('true')
  })

  test('are found by discovery over TLS, also if `given` names them before they exist', async () => {
    const { jwk, jwt } = createSigner('a')
    const tls = await createCertificate('localhost')
    const { url, documents } = await startKeyServer(tls)
    await using cluster = await start({}, { oidc_discovery_url: url, oidc_discovery_ca_pem: tls.cert })
    documents.set('/.well-known/openid-configuration', { issuer: url, jwks_uri: `${url}/moved` })
    documents.set('/moved', '/keys').set('/keys', { keys: [jwk] })
    expect(await cluster.logIn(jwt)).toBe('ok')
    expect(await cluster.configure({ oidc_discovery_url: url })).toMatch(/^400 error checking oidc .*certificate/)
    const misnamed = { oidc_discovery_url: `${url}/`, oidc_discovery_ca_pem: tls.cert }
    expect(await cluster.configure(misnamed)).toContain('issuer did not match')
  })

  test('are fetched within limits, and not for a stranger', async () => {
    const { url, documents, asked } = await startKeyServer()
    await using cluster = await start()
    expect([await cluster.configure({ jwks_url: url }, 'wrong'), asked]).toEqual([expect.stringMatching(/^403/), []])
    documents
      .set('/large', { keys: [], filler: 'x'.repeat(2 ** 20) })
      .set('/loop', '/loop')
      .set('/list', [])
    documents.set('/many', { keys: Array.from({ length: 101 }, () => ({})) })
    const reasons = {
      silent: 'no complete response within 5 s',
      large: 'the response has more than 1048576 bytes',
      loop: 'stopped after 10 redirects',
      list: 'the response is not a JSON object',
      many: 'it has more than 100 keys',
      missing: '404 Not Found',
    }
    expect(
      await Promise.all(Object.keys(reasons).map((name) => cluster.configure({ jwks_url: `${url}/${name}` }))),
    ).toEqual(Object.entries(reasons).map(([name, reason]) => `400 error checking jwks URL ${url}/${name}: ${reason}`))
    expect(await cluster.configure({ jwks_url: 'file:///keys' })).toContain('must begin with http://')
    expect(await cluster.configure({ jwks_url: 'keys' })).toContain('Invalid URL')
  })

  test('of another machine are refused without the flag, wherever its name comes from', async () => {
    const { url, documents } = await startKeyServer()
    await using cluster = await start()
    documents.set('/away', ELSEWHERE).set('/.well-known/openid-configuration', { issuer: url, jwks_uri: ELSEWHERE })
    const refusal = /^400 .*invalid is not this machine: start the cluster with --allow-remote-keys$/
    for (const named of [ELSEWHERE, `${url}/away`, 'http://127.0.0.1.invalid', 'http://localhost@keys.invalid'])
      expect(await cluster.configure({ jwks_url: named })).toMatch(refusal)
    expect(await cluster.configure({ oidc_discovery_url: ELSEWHERE })).toMatch(refusal)
    expect(await cluster.configure({ oidc_discovery_url: url })).toBe('ok')
    expect(await cluster.logIn(createSigner('a').jwt)).toMatch(refusal)
  })
})
