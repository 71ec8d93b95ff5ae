import {
  createEndpoint,
  describeReply,
  mayApplyLater,
  readConnectionSettings,
  readCredentials,
} from '@fourtwelve/real-cluster'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'

const A = 'https://a.test:8200'

test.each([
  [[`${A}/`, `${A}/ui/vault/dashboard`, `${A}/v1/sys/health?standbyok=true`], {}, [A]],
  [[`${A},http://b.test/vault/`], {}, [A, 'http://b.test/vault']],
  [[], { VAULT_ADDR: A, BAO_ADDR: '' }, [A]],
  [[], { VAULT_ADDR: 'http://b.test', BAO_ADDR: A }, [A]],
  [[A], { VAULT_ADDR: 'not a URL' }, [A]],
])('%j with %j has the addresses %j', (given, env, addresses) => {
  expect(readConnectionSettings(given, env).addresses).toEqual(addresses)
})

test.each([
  [[], {}, 'no address'],
  [['a.test:8200'], {}, 'write https://a.test:8200'],
  [[A, 's.SECRET'], {}, 'address 2 is not a URL'],
  [['https://me:SECRET@a.test'], {}, 'a user or a password'],
  [[A], { VAULT_CACERT: 'missing.pem' }, 'VAULT_CACERT: missing.pem cannot be read'],
  [[A], { BAO_CACERT_BYTES: 'text' }, 'BAO_CACERT_BYTES has no certificate'],
  [[A], { VAULT_CLIENT_CERT: 'a.pem' }, 'VAULT_CLIENT_CERT is set alone'],
  [[A], { VAULT_CLIENT_CERT: '-----BEGIN SECRET', VAULT_CLIENT_KEY: 'a' }, 'must be the path of a file'],
  [[A], { VAULT_SKIP_VERIFY: 'maybe' }, 'true or false'],
])('%j with %j is refused, without repeating a secret', (given, env, error) => {
  expect(() => readConnectionSettings(given, env)).toThrow(error)
  expect(() => readConnectionSettings(given, env)).not.toThrow('SECRET')
})

test('each product gets its own token, or else the stored one', () => {
  const HOME = createFolder('fourtwelve-probe-')
  expect(readCredentials({ HOME }, 'vault')).toBeNull()
  writeFileSync(join(HOME, '.vault-token'), '\uFEFFstored\r\n')
  expect(readCredentials({ HOME }, 'vault')).toEqual({ token: 'stored', namespace: null })
  const env = { HOME, VAULT_TOKEN: 'v', BAO_TOKEN: 'b', BAO_NAMESPACE: 'team' }
  expect(readCredentials(env, 'vault')).toEqual({ token: 'v', namespace: 'team' })
  expect(readCredentials(env, 'openbao')).toEqual({ token: 'b', namespace: 'team' })
  expect(() => readCredentials({ VAULT_TOKEN: 'a\nb' }, 'vault')).toThrow('VAULT_TOKEN contains a space')
})

async function listen(listener: RequestListener, rate = 50) {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const endpoint = createEndpoint(address, readConnectionSettings([address], {}).tls, rate)
  onTestFinished(() => {
    endpoint.close()
    server.close()
  })
  return endpoint
}

const READ = { method: 'GET', path: 'a', credentials: { token: 'SECRET', namespace: null } } as const

test('a redirect is not followed', async () => {
  let requests = 0
  const other = await listen((_, response) => response.end(String((requests += 1))))
  const endpoint = await listen((_, response) => response.writeHead(307, { Location: `${other.address}/v1/a` }).end())
  expect(describeReply(await endpoint.send(READ))).toBe('307, a redirect, which is not followed')
  expect(requests).toBe(0)
})

test('an error that repeats the token loses it', async () => {
  const endpoint = await listen(({ headers }, response) =>
    response.writeHead(403).end(JSON.stringify({ errors: [`bad ${String(headers['x-vault-token'])}`] })),
  )
  expect(describeReply(await endpoint.send(READ))).toBe('403 bad (token)')
})

test.each([
  [[{ message: 'blocked' }, { detail: 'by SECRET' }], '403 blocked; by (token)'],
  [[{ toString: 1 }, null, [7]], '403 {"toString":1}; null; [7]'],
])('the errors %j of a gateway become text, with and without a token', async (errors, text) => {
  const endpoint = await listen((_, response) => response.writeHead(403).end(JSON.stringify({ errors })))
  expect(describeReply(await endpoint.send(READ))).toBe(text)
  expect(describeReply(await endpoint.send({ method: 'GET', path: 'a' }))).toBe(text.replace('(token)', 'SECRET'))
})

test('a response that is too large or cut off is a failure', async () => {
  const large = await listen((_, response) => response.end(Buffer.alloc(2 ** 21)))
  expect(await large.send(READ)).toEqual({ error: 'the response is too large for a Vault', hasConnected: true })
  const cut = await listen((_, response) => response.writeHead(200).write('{', () => response.destroy()))
  expect(await cut.send(READ)).toHaveProperty('error')
})

test('requests beyond the rate wait for the next second', async () => {
  const arrivals: number[] = []
  const endpoint = await listen((_, response) => response.end(String(arrivals.push(performance.now()))), 10)
  const began = performance.now()
  await Promise.all(Array.from({ length: 15 }, () => endpoint.send(READ)))
  expect(arrivals).toHaveLength(15)
  expect(arrivals.filter((at) => at < began + 1000).length).toBeLessThanOrEqual(10)
})

const WRITE = { method: 'POST', path: 'a', body: {} } as const

test.each([
  [503, 'error performing token check: Vault is sealed', false],
  [503, 'no active Vault instance found', false],
  [503, '1 error occurred:\n\t* overloaded, try again later\n\n', false],
  [500, 'local node not active but active cluster node not found', false],
  [403, 'permission denied', false],
  [503, 'upstream reset', true],
  [503, { message: 'upstream reset' }, true],
  [500, 'leadership lost while committing log', true],
])('a write that gets %i %j may be applied later: %s', async (status, error, isLate) => {
  const endpoint = await listen((_, response) => response.writeHead(status).end(JSON.stringify({ errors: [error] })))
  expect(mayApplyLater(await endpoint.send(WRITE))).toBe(isLate)
})

test('a write without a response may be applied later only if it had a connection', async () => {
  const endpoint = await listen(({ method }, response) => (method === 'GET' ? response.end() : response.destroy()))
  expect(mayApplyLater(await endpoint.send(WRITE)), 'a new connection').toBe(true)
  await endpoint.send(READ)
  expect(mayApplyLater(await endpoint.send(WRITE)), 'a reused connection').toBe(true)
  const address = endpoint.address.replace('http:', 'https:')
  const secure = createEndpoint(address, readConnectionSettings([address], {}).tls, 50)
  expect(mayApplyLater(await secure.send(WRITE)), 'a failed handshake').toBe(false)
})
