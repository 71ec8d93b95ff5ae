/** What requests to `sys/` store, show and log, in the cases that ordinary clients rarely reach. */

import { DEFAULT_SERVER_CONFIG, seconds, vaultRequest, type JsonObject, type VaultRequest } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { newUser, nodeWithDatabase } from '../../../plugins/test/secrets/database/database-mount.ts'
import { post } from '../node-group.ts'
import { oneNode } from '../one-node.ts'
import { makeToken, part, textAt, writesOf } from '../reply-parts.ts'
import { fetchText, listed, send, succeed, summarize } from '../tables.ts'

describe('a locked user', () => {
  function lockAnn() {
    const node = oneNode()
    succeed(node, 'sys/auth/userpass', { type: 'userpass' })
    succeed(node, 'auth/userpass/users/ann', { password: 'pw' })
    const tune = (given: JsonObject) => succeed(node, 'sys/auth/userpass/tune', { user_lockout_config: given })
    tune({ lockout_threshold: '2', lockout_duration: '1m' })
    tune({ lockout_counter_reset_duration: '2m' })
    const logIn = (password: string): number => send(node, 'auth/userpass/login/ann', { password }, null).status
    expect(['x', 'x', 'pw'].map(logIn)).toEqual([400, 400, 403])
    return { node, tune, logIn, accessor: fetchText(node, 'accessor', 'GET sys/auth/userpass') }
  }

  test('is listed until it is unlocked, which only its own namespace can do', () => {
    const { node, logIn, accessor } = lockAnn()
    const mounts = [{ mount_accessor: accessor, counts: 1, alias_identifiers: ['ann'] }]
    const locked = { total: 1, by_namespace: [{ namespace_id: 'root', counts: 1, mount_accessors: mounts }] }
    expect(succeed(node, 'GET sys/locked-users')).toMatchObject(locked)
    succeed(node, 'sys/namespaces/a')
    const query = { mount_accessor: accessor }
    const listIn = (namespace: string) =>
      part(node.send(vaultRequest('GET', `${namespace}sys/locked-users`, { token: node.rootToken, query })), 'data')
    expect(listIn('')).toMatchObject(locked)
    expect(listIn('a/')).toMatchObject({ total: 0, by_namespace: [{ mount_accessors: [{ alias_identifiers: null }] }] })
    const unlockIn = (namespace: string): number => {
      succeed(node, `${namespace}sys/locked-users/${accessor}/unlock/ann`)
      return logIn('pw')
    }
    expect(['a/', ''].map(unlockIn)).toEqual([403, 200])
  })

  test('can log in after the tuned duration, which the mount shows', () => {
    const { node, tune, logIn } = lockAnn()
    const shown = {
      user_lockout_counter_reset_duration: 120,
      user_lockout_disable: false,
      user_lockout_duration: 60,
      user_lockout_threshold: 2,
    }
    expect(succeed(node, 'GET sys/auth/userpass/tune')).toMatchObject(shown)
    expect(succeed(node, 'GET sys/auth/userpass')).toMatchObject({ config: { user_lockout_config: shown } })
    node.pass(seconds(59))
    expect(logIn('pw')).toBe(403)
    node.pass(seconds(1))
    expect(logIn('pw')).toBe(200)
    tune({ lockout_duration: 'system' })
    expect(succeed(node, 'GET sys/auth/userpass/tune')['user_lockout_duration']).toBe(0)
  })
})

test('a mount shows its flags and its options, and a tune that changes nothing writes nothing', () => {
  const node = oneNode()
  const flags = { external_entropy_access: true, seal_wrap: true }
  succeed(node, 'sys/mounts/kv', { type: 'kv', ...flags, config: { force_no_cache: true, max_lease_ttl: '1h' } })
  expect(succeed(node, 'GET sys/mounts/kv')).toMatchObject({ ...flags, config: { force_no_cache: true } })
  expect(succeed(node, 'GET sys/mounts/kv/tune')).not.toHaveProperty('options')
  expect(writesOf(node, () => succeed(node, 'sys/mounts/kv/tune', { max_lease_ttl: '1h' }))).toBe(0)
  succeed(node, 'sys/mounts/kv/tune', { options: { a: '1', b: '2' }, max_lease_ttl: 'system' })
  succeed(node, 'sys/mounts/kv/tune', { options: { b: '' } })
  const tuned = succeed(node, 'GET sys/mounts/kv/tune')
  expect(tuned).toMatchObject({ external_entropy_access: true, max_lease_ttl: 2_764_800 })
  expect(tuned['options']).toEqual({ a: '1' })
})

test('a lease that does not end, or is not renewable, is shown so and not renewed', () => {
  for (const [body, ttl] of [
    [{}, 0],
    [{ renewable: false, ttl: 60 }, 60],
  ] as const) {
    const node = oneNode()
    succeed(node, 'auth/token/create-orphan', body)
    const [name] = succeed(node, 'LIST sys/leases/lookup/auth/token/create-orphan')['keys'] as string[]
    const lease = { lease_id: `auth/token/create-orphan/${name}` }
    const expire_time = ttl === 0 ? null : '2026-01-01T00:01:00Z'
    expect(succeed(node, 'sys/leases/lookup', lease)).toMatchObject({ renewable: false, ttl, expire_time })
    expect(summarize(send(node, 'sys/leases/renew', lease))).toEqual([400, 'lease is not renewable'])
  }
})

test('a lease is not renewed beyond a maximum that was lowered, and only sudo lists leases', () => {
  const node = nodeWithDatabase()
  const lease = { lease_id: textAt(newUser(node), 'lease_id') }
  node.pass(seconds(60))
  succeed(node, 'sys/leases/renew', lease)
  expect(succeed(node, 'sys/leases/lookup', lease)['last_renewal']).toBe('2026-01-01T00:01:00Z')
  succeed(node, 'sys/mounts/database/tune', { max_lease_ttl: '30s' })
  const pastMax = expect.stringMatching(/past the max TTL, cannot renew$/)
  expect(summarize(send(node, 'sys/leases/renew', lease))).toEqual([400, pastMax])
  expect(summarize(send(node, 'sys/leases/lookup', { lease_id: `${lease.lease_id}.none` }))).toEqual([
    400,
    'invalid lease',
  ])
  succeed(node, 'sys/policies/acl/list', { policy: 'path "sys/leases/*" { capabilities = ["list"] }' })
  const token = makeToken(node, { policies: ['list'] })
  expect(summarize(send(node, 'LIST sys/leases/lookup/database', {}, token))).toEqual([
    403,
    listed('permission denied'),
  ])
})

test('an audit entry has the query and the namespace, and the options of its device apply', () => {
  const node = oneNode({ ...DEFAULT_SERVER_CONFIG, allow_audit_log_prefixing: true })
  const id = fetchText(node, 'id', 'sys/namespaces/a')
  const { client_token, accessor } = succeed(node, 'auth/token/create', { num_uses: 1 })
  const options = { path: 'stdout', prefix: '> ', skip_test: 'true', hmac_accessor: 'false' }
  const enable = (more: JsonObject) => send(node, 'sys/audit/file', { type: 'file', options: { ...options, ...more } })
  for (const prefix of ['a\nb', 'a'.repeat(257)])
    expect(summarize(enable({ prefix }))).toEqual([400, 'prefix must be one line of at most 256 characters'])
  expect([enable({}).status, node.auditLines]).toEqual([204, []])
  node.send(vaultRequest('GET', 'a/sys/mounts', { token: client_token as string, query: { b: ['1', '2'] } }))
  const [line = ''] = node.auditLines
  expect(line).toMatch(/^> \{/)
  expect(JSON.parse(line.slice(2))).toMatchObject({
    auth: { accessor, remaining_uses: 1 },
    request: { path: 'sys/mounts', namespace: { id, path: 'a/' }, request_uri: '/v1/a/sys/mounts?b=1&b=2' },
  })
})

test.each(['sys/audit/none', 'sys/mounts/none', 'sys/namespaces/none', 'sys/rekey/backup'])(
  'deleting %s, which does not exist, succeeds and writes nothing',
  (path) => {
    const node = oneNode()
    expect(writesOf(node, () => succeed(node, `DELETE ${path}`))).toBe(0)
  },
)

test('a root token is generated from two shares, and each counts once', () => {
  const node = oneNode({ ...DEFAULT_SERVER_CONFIG, starts_uninitialized: true })
  const keys = succeed(node, 'sys/init', { secret_shares: 2, secret_threshold: 2 })['keys'] as string[]
  expect(succeed(node, 'GET sys/generate-recovery-token/attempt')).toMatchObject({ started: false, required: 2 })
  for (const key of keys) succeed(node, 'sys/unseal', { key })
  const { nonce = '', otp = '' } = succeed(node, 'sys/generate-root/attempt')
  const update = (key = '') => send(node, 'sys/generate-root/update', { nonce, key })
  expect(update(keys[0]).body).toMatchObject({ progress: 1, complete: false })
  expect(summarize(update(keys[0]))).toEqual([400, expect.stringMatching(/^given key has already been provided/)])
  const encoded_token = textAt(update(keys[1]), 'encoded_token')
  const token = fetchText(node, 'token', 'sys/decode-token', { encoded_token, otp })
  expect(succeed(node, 'GET auth/token/lookup-self', undefined, token)['policies']).toEqual(['root'])
})

test('a token in a child namespace needs sudo, and a role can make batch the default type', () => {
  const node = oneNode()
  succeed(node, 'sys/namespaces/a')
  succeed(node, 'sys/policies/acl/create', { policy: 'path "a/auth/token/create" { capabilities = ["update"] }' })
  const denied = send(node, 'a/auth/token/create', {}, makeToken(node, { policies: ['create'] }))
  const error = 'root or sudo privileges required to directly generate a token in a child namespace'
  expect(summarize(denied)).toEqual([400, error])
  succeed(node, 'auth/token/roles/app', { token_type: 'default-batch', allowed_policies: 'create' })
  const types = ['', 'service'].map((type) => fetchText(node, 'token_type', 'auth/token/create/app', { type }))
  expect(types).toEqual(['batch', 'service'])
})

test.each([
  ['GET auth/userpass/login/ann', 405, 'unsupported operation'],
  ['GET auth/approle/login', 500, 'failed to determine alias name from login request'],
])('%s gets %i', (line, ...expected) => {
  const node = oneNode()
  for (const type of ['userpass', 'approle']) succeed(node, `sys/auth/${type}`, { type })
  expect(summarize(send(node, line, undefined, null))).toEqual(expected)
})

test('an audit entry tells a creation from an update, names the class of its mount, and hashes lists', () => {
  const node = oneNode()
  succeed(node, 'sys/audit/file', { type: 'file', options: { file_path: 'stdout' } })
  const log = (request: VaultRequest): JsonObject[] => {
    const before = node.auditLines.length
    node.send({ ...request, token: node.rootToken })
    return node.auditLines.slice(before).map((line) => JSON.parse(line) as JsonObject)
  }
  const write = post('secret/data/a', { data: { list: ['x'] } })
  const data = { data: { list: [fetchText(node, 'hash', 'sys/audit-hash/file', { input: 'x' })] } }
  for (const operation of ['create', 'update'])
    expect(log(write)[0]).toMatchObject({
      auth: { policy_results: { allowed: true } },
      request: { operation, data, mount_class: 'secret', mount_type: 'kv' },
    })
  expect(log({ ...post('auth/token/create', {}), wrapTtl: '1m' })).toMatchObject([
    { request: { mount_class: 'auth', wrap_ttl: 60 } },
    { response: { wrap_info: { ttl: 60 } } },
  ])
  expect(log(vaultRequest('DELETE', 'secret/data/a'))[1]).not.toHaveProperty('response')
  expect(log(vaultRequest('GET', 'none'))[0]).not.toHaveProperty('request.mount_type')
})

test('a rate limit spares the exempt paths, and forgets the oldest of too many clients', () => {
  const node = oneNode()
  succeed(node, 'sys/quotas/config', { absolute_rate_limit_exempt_paths: ['sys/health'] })
  succeed(node, 'sys/quotas/rate-limit/all', { rate: 1, interval: '1h' })
  const ask = (path: string, remoteAddress = '10.0.0.1') =>
    node.send(vaultRequest('GET', path, { remoteAddress })).status
  expect(['sys/leader', 'sys/leader', 'sys/health'].map((path) => ask(path))).toEqual([200, 429, 200])
  for (let client = 1; client < 10_000; client++) ask('sys/init', `10.1.${client >> 8}.${client & 255}`)
  expect(ask('sys/leader')).toBe(429)
  ask('sys/init', '10.2.0.0')
  expect(ask('sys/leader')).toBe(200)
})

test.each(['auth/token/tidy', 'sys/leases/tidy'])('%s says that it has started', (path) => {
  expect(send(oneNode(), path)).toMatchObject({ status: 202, body: { warnings: [expect.stringMatching(/^Tidy /)] } })
})
