/** What a runtime asks a node besides `step`: its health, the keys that a request needs, and whether it is idle. */

import { DEFAULT_SERVER_CONFIG, seconds, vaultRequest, type JsonObject, type VaultRequest } from '@fourtwelve/protocol'
import { areIdle, createHealthCheck, findKeySource, startSealed, workKind } from '@fourtwelve/vault-node'
import { describe, expect, test } from 'vitest'
import { firstUnsealKey } from '../dist/sys/seal/key-shares.js'
import { NodeGroup, post, withConfig } from './node-group.ts'
import { oneNode } from './one-node.ts'
import { makeToken } from './reply-parts.ts'
import { succeed } from './tables.ts'

test('a health check has the status of sys/health, and none while the node steps down', () => {
  const group = new NodeGroup({ standbys: 2, config: withConfig({ failover: 'real' }) })
  const check = (parameters: JsonObject) =>
    [0, 1].map((node) => createHealthCheck(DEFAULT_SERVER_CONFIG, parameters)(group.node(node), group.now))
  expect([...check({}), ...check({ perfstandbyok: 'true' })]).toEqual([200, 473, 200, 200])
  group.happen(0, { kind: 'step-down' })
  expect(check({})).toEqual([null, 473])
  expect(() => check({ activecode: 'x' })).toThrow('a health check has invalid parameters: {"activecode":"x"}')
})

describe('the keys of a JWT mount', () => {
  const node = oneNode()
  succeed(node, 'sys/auth/jwt', { type: 'jwt' })
  const url = 'https://keys.example/jwks'
  const configure = { ...post('auth/jwt/config', { jwks_url: url }), token: node.rootToken }
  const denied = { ...configure, token: makeToken(node, { policies: ['default'] }) }
  const own = post('auth/jwt/config', { jwks_url: 'http://n0:8200/v1/identity/oidc/.well-known/keys' })

  test.each<[string, VaultRequest, boolean, string | undefined]>([
    ['are fetched for a permitted request', configure, false, url],
    ['are fetched for a request that another node has authorized', denied, true, url],
    ['are not fetched for a denied request', denied, false, undefined],
    ['are not fetched for a read', { ...configure, method: 'GET' }, true, undefined],
    ['are not fetched for another path', { ...configure, path: 'auth/jwt/role/a' }, true, undefined],
    ['are not fetched from the cluster itself', own, true, undefined],
  ])('%s', (_, request, isAuthorized, expected) => {
    expect(findKeySource(node.state, request, node.now(), node.crypto, isAuthorized)?.url).toBe(expected)
  })
})

test.each([
  ['GET', 'secret/data/a', 'read'],
  ['POST', 'secret/data/a', 'write'],
  ['POST', 'transit/encrypt/a', 'read'],
  ['POST', 'auth/userpass/login/ann', 'login'],
] as const)('the work of %s %s is that of a %s', (method, path, kind) => {
  const node = oneNode()
  succeed(node, 'sys/mounts/transit', { type: 'transit' })
  succeed(node, 'sys/auth/userpass', { type: 'userpass' })
  expect(workKind(node.state, vaultRequest(method, path))).toBe(kind)
})

test.each<[string, (group: NodeGroup) => unknown]>([
  ['steps down', (group) => group.happen(0, { kind: 'step-down' })],
  ['is sealed', (group) => group.happen(1, { kind: 'condition', condition: 'sealed' })],
  ['has a wrong clock', (group) => group.setClock(1, seconds(1))],
  ['has not applied a write', (group) => group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })],
  [
    'has a subscriber',
    (group) => group.ask(0, 'GET', 'sys/events/subscribe/kv*', { isWebSocket: true, query: { json: 'true' } }),
  ],
])('a cluster is not idle while a node %s', (_, act) => {
  const group = new NodeGroup({ config: withConfig({ failover: 'real' }, {}, { election_timeout: seconds(5) }) })
  const isIdle = (): boolean => areIdle([group.node(0), group.node(1)], group.now)
  group.live(seconds(2))
  expect(isIdle()).toBe(true)
  act(group)
  expect(isIdle()).toBe(false)
})

test('a node that starts sealed is elected as soon as it is unsealed, and not before', () => {
  const group = new NodeGroup({
    standbys: 1,
    config: withConfig({ failover: 'real' }, {}, { election_timeout: seconds(5) }),
  })
  for (const node of [0, 1]) {
    group.restart(node)
    startSealed(group.node(node))
  }
  group.heal(0, 1)
  group.live(seconds(20))
  expect([group.ask(0, 'GET', 'sys/mounts').reply.status, group.leads]).toEqual([503, []])
  group.begin(0, post('sys/unseal', { key: firstUnsealKey(group.crypto) }))
  group.live(seconds(1))
  expect(group.ask(0, 'GET', 'sys/mounts').reply.status).toBe(200)
})
