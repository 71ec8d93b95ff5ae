/** Response wrapping on the active node (docs/vault/secrets.md#response-wrapping). */

import { seconds, vaultRequest, walIndex, type JsonObject, type Method, type VaultReply } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { NodeGroup, withConfig } from '../node-group.ts'
import { oneNode, type OneNode } from '../one-node.ts'
import { makeToken, part, textAt, writesOf } from '../reply-parts.ts'

interface Given {
  readonly ttl?: string
  readonly token?: string | null
  readonly body?: JsonObject
}

function wrapped(node: OneNode, method: Method, path: string, { ttl = '5m', token, body }: Given = {}): VaultReply {
  return node.send(
    vaultRequest(method, path, {
      token: token === undefined ? node.rootToken : token,
      wrapTtl: ttl,
      body: body === undefined ? { kind: 'none' } : { kind: 'json', value: body },
    }),
  )
}

const unwrap = (node: OneNode, token: string): VaultReply => node.ask('POST', 'sys/wrapping/unwrap', undefined, token)
const tokenOf = (reply: VaultReply): string => textAt(reply, 'wrap_info.token')
const USED = { status: 400, body: { errors: ['wrapping token is not valid or does not exist'] } }

describe('what is wrapped', () => {
  test('a secret: the response has only wrap_info, and unwrapping gives the original', () => {
    const node = oneNode()
    node.ask('POST', 'secret/data/a', { data: { password: 'pw' } })
    const reply = wrapped(node, 'GET', 'secret/data/a')
    expect(reply.body).toMatchObject({ request_id: '', data: null, warnings: null, auth: null, mount_type: '' })
    expect(Object.keys(reply.body?.['wrap_info'] ?? {})).toEqual([
      'token',
      'accessor',
      'ttl',
      'creation_time',
      'creation_path',
    ])
    expect(part(reply, 'wrap_info.ttl')).toBe(300)
    const original = unwrap(node, tokenOf(reply))
    expect(part(original, 'data.data')).toEqual({ password: 'pw' })
    expect(original.body).toMatchObject({ wrap_info: null, mount_type: 'kv' })
    expect(textAt(original, 'request_id')).toHaveLength(36)
  })

  test('a new token and a login, whose accessor is in wrap_info', () => {
    const node = oneNode()
    node.ask('POST', 'sys/auth/userpass', { type: 'userpass' })
    node.ask('POST', 'auth/userpass/users/ann', { password: 'pw' })
    for (const reply of [
      wrapped(node, 'POST', 'auth/token/create', { body: { policies: ['default'] } }),
      wrapped(node, 'POST', 'auth/userpass/login/ann', { token: null, body: { password: 'pw' } }),
    ]) {
      const original = unwrap(node, tokenOf(reply))
      expect(part(reply, 'wrap_info.wrapped_accessor')).toBe(textAt(original, 'auth.accessor'))
      const self = node.ask('GET', 'auth/token/lookup-self', undefined, textAt(original, 'auth.client_token'))
      expect(self.status).toBe(200)
    }
  })

  test('a deleted secret: unwrapping gives its 404', () => {
    const node = oneNode()
    node.ask('POST', 'secret/data/a', { data: {} })
    node.ask('DELETE', 'secret/data/a')
    const original = unwrap(node, tokenOf(wrapped(node, 'GET', 'secret/data/a')))
    expect([original.status, part(original, 'data.data')]).toEqual([404, null])
  })

  test('lists, whose path ends in a slash', () => {
    const node = oneNode()
    node.ask('POST', 'secret/data/a/b', { data: {} })
    expect(part(wrapped(node, 'LIST', 'secret/metadata/a'), 'wrap_info.creation_path')).toBe('secret/metadata/a/')
  })

  test('not errors, missing values, and responses without a body', () => {
    const node = oneNode()
    expect(wrapped(node, 'GET', 'secret/data/none')).toMatchObject({ status: 404, body: { errors: [] } })
    expect(wrapped(node, 'LIST', 'secret/metadata/')).toMatchObject({
      status: 404,
      body: { errors: ['unsupported path'] },
    })
    expect(wrapped(node, 'POST', 'auth/token/create', { body: { ttl: 'x' } }).status).toBe(400)
    expect(wrapped(node, 'POST', 'cubbyhole/a', { body: { a: 1 } })).toMatchObject({ status: 204, body: null })
    expect(wrapped(node, 'GET', 'sys/health').body).toMatchObject({ initialized: true })
  })

  test('a TTL of 0 wraps nothing; one that is negative or malformed is a 400', () => {
    const node = oneNode()
    expect(part(wrapped(node, 'GET', 'auth/token/lookup-self', { ttl: '0' }), 'wrap_info')).toBeNull()
    const errors = ['-5m', 'soon'].map((ttl) => wrapped(node, 'GET', 'auth/token/lookup-self', { ttl }).body)
    expect(errors).toEqual([
      { errors: ['error parsing X-Vault-Wrap-TTL header: requested wrap ttl cannot be negative'] },
      { errors: ['error parsing X-Vault-Wrap-TTL header: time: invalid duration "soon"'] },
    ])
  })
})

describe('the stored response', () => {
  test('shows no token that is in it', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'POST', 'auth/token/create', { body: { policies: ['default'] } }))
    const stored = JSON.stringify([...node.state.store.entries()])
    expect(stored).not.toContain(textAt(unwrap(node, token), 'auth.client_token'))
    expect(stored).not.toContain('client_token')
  })

  test('is deleted if a failover interrupts the wrapping', () => {
    for (const persisted of [1, 2, 3, 4]) {
      const group = new NodeGroup({ standbys: 0, config: withConfig({}, {}, { election_timeout: seconds(5) }) })
      const before = group.active.raft.log.lastIndex
      const id = group.begin(0, group.request('GET', 'sys/mounts', { wrapTtl: '5m' }))
      group.flush(0, walIndex(before + persisted))
      group.restart(0)
      group.elect()
      expect(group.responseTo(id)).toBeNull()
      const keys = [...group.active.store.entries()].map(([key]) => key)
      expect(keys.filter((key) => /^sys\/(?:cubbyhole|token\/id|expire)\//.test(key))).toHaveLength(1)
    }
  })
})

describe('a wrapping token', () => {
  test('opens once; then everything of it is deleted', () => {
    const node = oneNode()
    const before = node.state.store.size
    const token = tokenOf(wrapped(node, 'GET', 'sys/mounts'))
    expect(node.state.store.size).toBe(before + 5)
    expect(unwrap(node, token).status).toBe(200)
    expect(unwrap(node, token)).toMatchObject(USED)
    expect(node.state.store.size).toBe(before)
  })

  test('is lost with its secret if it is both the token of the request and in its body', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'GET', 'sys/mounts'))
    const error =
      "error decrementing wrapping token's use-count: invalid token entry provided for use count decrementing"
    expect(node.ask('POST', 'sys/wrapping/unwrap', { token }, token)).toMatchObject({
      status: 500,
      body: { errors: [`1 error occurred:\n\t* ${error}\n\n`] },
    })
    expect(unwrap(node, token)).toMatchObject(USED)
    expect(node.ask('POST', 'sys/wrapping/unwrap', { token })).toMatchObject(USED)
  })

  test('is used up by a request that it is not for', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'GET', 'sys/mounts'))
    expect(node.ask('GET', 'secret/data/a', undefined, token).status).toBe(403)
    expect(unwrap(node, token)).toMatchObject(USED)
  })

  test('can be opened by another token, which costs its only use, too', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'POST', 'sys/wrapping/wrap', { body: { a: 1 } }))
    const reader = makeToken(node, { policies: ['default'] })
    const open = (): VaultReply => node.ask('POST', 'sys/wrapping/unwrap', { token }, reader)
    expect(part(open(), 'data')).toEqual({ a: 1 })
    expect(open()).toMatchObject(USED)
  })

  test('can be looked up without a token, which costs no use', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'GET', 'sys/mounts', { ttl: '90s' }))
    const byBody = node.ask('POST', 'sys/wrapping/lookup', { token }, null)
    const byHeader = node.ask('GET', 'sys/wrapping/lookup', undefined, token)
    for (const reply of [byBody, byHeader])
      expect(reply.body?.['data']).toMatchObject({ creation_path: 'sys/mounts', creation_ttl: 90 })
    expect(unwrap(node, token).status).toBe(200)
  })

  test('expires', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'GET', 'sys/mounts', { ttl: '2s' }))
    node.pass(seconds(3))
    expect(unwrap(node, token)).toMatchObject(USED)
  })

  test('is replaced by a rewrap, which keeps path, TTL and response', () => {
    const node = oneNode()
    const old = tokenOf(wrapped(node, 'GET', 'auth/token/lookup-self'))
    const reply = node.ask('POST', 'sys/wrapping/rewrap', { token: old })
    expect(reply.body?.['wrap_info']).toMatchObject({ creation_path: 'auth/token/lookup-self', ttl: 300 })
    expect(unwrap(node, old)).toMatchObject(USED)
    expect(part(unwrap(node, tokenOf(reply)), 'data.display_name')).toBe('root')
  })

  test('gives older clients the response as text in its cubbyhole, with a warning', () => {
    const node = oneNode()
    const token = tokenOf(wrapped(node, 'POST', 'sys/wrapping/wrap', { body: { a: 1 } }))
    const reply = node.ask('GET', 'cubbyhole/response', undefined, token)
    expect(JSON.parse(textAt(reply, 'data.response'))).toMatchObject({ data: { a: 1 } })
    expect(part(reply, 'warnings')).toHaveLength(1)
  })

  test('is the only kind of token that these paths accept', () => {
    const node = oneNode()
    const other = makeToken(node, { policies: ['default'] })
    expect(unwrap(node, other)).toMatchObject(USED)
    expect(unwrap(node, 'unknown')).toMatchObject(USED)
    expect(node.ask('POST', 'sys/wrapping/unwrap', undefined, null)).toMatchObject({
      status: 403,
      body: { errors: ['error validating wrapping token: token is empty'] },
    })
  })
})

test('a policy can require wrapping, within limits', () => {
  const node = oneNode()
  const policy = 'path "secret/*" { capabilities = ["read"] min_wrapping_ttl = "1m" max_wrapping_ttl = "1h" }'
  node.ask('POST', 'sys/policies/acl/wrapped', { policy })
  node.ask('POST', 'secret/data/a', { data: {} })
  const token = makeToken(node, { policies: ['wrapped'] })
  const statusWith = (ttl: string): number => wrapped(node, 'GET', 'secret/data/a', { ttl, token }).status
  expect(['', '30s', '1m', '1h', '2h'].map(statusWith)).toEqual([403, 403, 200, 200, 403])
})

test('wrapping a read writes a token, its cubbyhole and its lease, and nothing else', () => {
  const node = oneNode()
  expect(writesOf(node, () => wrapped(node, 'GET', 'sys/mounts'))).toBe(5)
})

test('a wrapping token of a namespace opens in every namespace, and names the path as its own sees it', () => {
  const node = oneNode()
  node.ask('POST', 'sys/namespaces/team')
  const wrap = (): VaultReply => wrapped(node, 'GET', 'team/sys/mounts')
  expect(part(wrap(), 'wrap_info.creation_path')).toBe('sys/mounts')
  expect(unwrap(node, tokenOf(wrap())).status).toBe(200)
  const inside = node.ask('POST', 'team/sys/wrapping/unwrap', undefined, tokenOf(wrap()))
  expect(inside.status).toBe(200)
})

test.each([
  [{}, { status: 500, body: null }],
  [{ http_content_type: 'text/plain' }, { status: 200, text: { type: 'text/plain', body: 'x' } }],
  [{ http_content_type: 'application/json' }, { status: 200, text: { body: 'x' } }],
  [{ http_content_type: 'a\r\nb' }, { status: 500 }],
  [{ http_content_type: 'text/plain', http_status_code: 5 }, { status: 500 }],
])('data that looks like a raw response, with %j, unwraps to %j', (fields, expected) => {
  const node = oneNode()
  const body = { http_status_code: 200, http_raw_body: 'x', ...fields }
  expect(unwrap(node, tokenOf(wrapped(node, 'POST', 'sys/wrapping/wrap', { body })))).toMatchObject(expected)
})
