import { DEFAULT_SERVER_CONFIG, vaultRequest, type JsonObject, type VaultReply } from '@fourtwelve/protocol'
import { step } from '@fourtwelve/vault-node'
import { beforeEach, describe, expect, it } from 'vitest'
import { NodeGroup, post } from '../node-group.ts'
import { oneNode, type OneNode } from '../one-node.ts'
import { makeToken, part, textAt } from '../reply-parts.ts'

let node: OneNode
beforeEach(() => {
  node = oneNode()
})

const enable = (options: JsonObject, path = 'file'): VaultReply =>
  node.ask('POST', `sys/audit/${path}`, { type: 'file', options: { file_path: '/var/log/audit.log', ...options } })

/** What is logged while `act` runs. */
function entriesOf(act: () => void): readonly JsonObject[] {
  const before = node.auditLines.length
  act()
  return node.auditLines.slice(before).map((line) => JSON.parse(line) as JsonObject)
}

const hashOf = (input: string): string => textAt(node.ask('POST', 'sys/audit-hash/file', { input }), 'hash')

describe('the audit log', () => {
  it('has each request and its response, with hashed texts', () => {
    enable({})
    const token = makeToken(node, { policies: ['root'] })
    const [data, secret, client] = [hashOf('red'), hashOf('value'), hashOf(token)]
    let written: VaultReply | null = null
    const entries = entriesOf(() => {
      written = node.ask('PUT', 'secret/data/a', { data: { color: 'red', number: 1, on: true } }, token)
      node.ask('GET', 'secret/data/a', undefined, token)
    })
    expect(entries.map(({ type }) => type)).toEqual(['request', 'response', 'request', 'response'])
    const [request, response, , read] = entries
    expect(request).toMatchObject({
      time: '2026-01-01T00:00:00Z',
      auth: { client_token: client, policies: ['root'], token_type: 'service', display_name: 'token' },
      request: {
        id: part(written ?? { status: 0, index: null, body: null }, 'request_id'),
        operation: 'create',
        mount_point: 'secret/',
        mount_type: 'kv',
        client_token: client,
        namespace: { id: 'root' },
        path: 'secret/data/a',
        data: { data: { color: data, number: expect.stringMatching(/^hmac-sha256:[0-9a-f]{64}$/), on: true } },
        remote_address: '127.0.0.1',
      },
    })
    expect(response).toMatchObject({ request: request?.['request'], response: { data: { version: 1 } } })
    expect(read).toMatchObject({ response: { data: { data: { color: data, number: 1, on: true } } } })
    expect(secret).not.toBe(data)
    expect(JSON.stringify(entries)).not.toContain(token)
  })

  it('has logins with the hashed token, and rejected requests with their error', () => {
    enable({})
    const [, created] = entriesOf(() => makeToken(node, { policies: ['default'] }))
    expect(created).toMatchObject({
      response: { auth: { client_token: expect.stringMatching(/^hmac-sha256:/), policies: ['default'] } },
    })
    const denied = entriesOf(() => node.ask('GET', 'secret/data/a', undefined, 'unknown'))
    expect(denied.map(({ type }) => type)).toEqual(['request', 'response'])
    expect(denied[0]?.['error']).toContain('permission denied')
  })

  it('has nothing of health checks, and ends with the device', () => {
    enable({})
    expect(entriesOf(() => node.ask('GET', 'sys/health'))).toEqual([])
    node.ask('DELETE', 'sys/audit/file')
    expect(entriesOf(() => node.ask('GET', 'secret/data/a'))).toEqual([])
  })

  it('can be in plain text, with a prefix', () => {
    node = oneNode({ ...DEFAULT_SERVER_CONFIG, allow_audit_log_prefixing: true })
    expect(enable({ prefix: 'a\n' }).status).toBe(400)
    enable({ log_raw: 'true', prefix: '@cee:' })
    node.ask('GET', 'secret/data/a')
    expect(node.auditLines.at(-1)).toMatch(/^@cee:\{"time".*\}\n$/)
    expect(node.auditLines.at(-1)).toContain(node.rootToken)
  })

  it('shows what a mount declares as not secret', () => {
    enable({})
    node.ask('POST', 'sys/mounts/secret/tune', { audit_non_hmac_request_keys: ['color'] })
    const [request] = entriesOf(() => node.ask('PUT', 'secret/data/a', { data: { color: 'red' } }))
    expect(request).toMatchObject({ request: { data: { data: { color: 'red' } } } })
  })

  it('has those headers that are to be audited', () => {
    enable({})
    const path = 'sys/config/auditing/request-headers'
    node.ask('PUT', `${path}/X-Vault-Inconsistent`, { hmac: true })
    node.ask('PUT', `${path}/X-Vault-Forward`, {})
    expect(node.ask('GET', path).body).toMatchObject({
      headers: { 'x-vault-forward': { hmac: false }, 'x-vault-inconsistent': { hmac: true } },
    })
    const request = vaultRequest('GET', 'secret/data/a', { token: node.rootToken, inconsistent: 'other' })
    const headers = { 'x-vault-inconsistent': [hashOf('other')] }
    expect(entriesOf(() => node.send(request))[0]).toMatchObject({ request: { headers } })
    node.ask('DELETE', `${path}/X-Vault-Inconsistent`)
    expect(node.ask('GET', `${path}/x-vault-inconsistent`)).toMatchObject({
      status: 400,
      body: { errors: ['Could not find header in config'] },
    })
  })

  it('survives headers that are named like what every object has', () => {
    enable({})
    const path = 'sys/config/auditing/request-headers/constructor'
    expect(node.ask('GET', path).status).toBe(400)
    expect(node.ask('PUT', path, {}).status).toBe(204)
    expect(part(node.ask('GET', path), 'data')).toEqual({ constructor: { hmac: false } })
    expect(node.ask('GET', 'sys/mounts').status).toBe(200)
  })

  it('of a standby has the requests that it handles itself', () => {
    const group = new NodeGroup()
    const body = { json: { type: 'file', options: { file_path: 'discard' } } }
    group.ask(0, 'POST', 'sys/audit/file', body)
    group.catchUp()
    const request = vaultRequest('GET', 'secret/data/a', { token: group.rootToken })
    const effects = step(group.node(1), { kind: 'request', id: 99, request }, group.now, group.crypto)
    expect(effects.filter(({ kind }) => kind === 'audit')).toHaveLength(2)
  })

  it('names the host and the port of the standby that has forwarded a request', () => {
    const group = new NodeGroup({
      given: [post('sys/audit/file', { type: 'file', options: { file_path: 'discard' } })],
    })
    group.ask(1, 'POST', 'identity/entity/merge')
    expect(JSON.parse(group.auditLines.at(-1) ?? '')).toMatchObject({ type: 'response', forwarded_from: 'n1:8200' })
  })

  it('of OpenBao has the User-Agent only when that is configured', () => {
    node = oneNode({ ...DEFAULT_SERVER_CONFIG, dialect: 'openbao' })
    enable({})
    const request = vaultRequest('GET', 'secret/data/a', { token: node.rootToken, userAgent: 'curl/8' })
    expect(entriesOf(() => node.send(request))[0]).not.toHaveProperty('request.headers')
    node.ask('PUT', 'sys/config/auditing/request-headers/user-agent', { hmac: false })
    expect(entriesOf(() => node.send(request))[0]).toHaveProperty('request.headers', { 'user-agent': ['curl/8'] })
  })
})

describe('sys/audit', () => {
  it('lists devices, and logs a test entry when it enables one', () => {
    expect(node.ask('GET', 'sys/audit').body).toMatchObject({ data: {} })
    expect(entriesOf(() => enable({ mode: '0640' }))[0]).toMatchObject({ request: { path: 'sys/audit/test' } })
    const device = {
      path: 'file/',
      type: 'file',
      description: '',
      local: false,
      options: { file_path: '/var/log/audit.log', mode: '0640' },
    }
    expect(node.ask('GET', 'sys/audit').body).toMatchObject({ data: { 'file/': device }, 'file/': device })
    expect(enable({}, 'file/x')).toMatchObject({
      status: 400,
      body: { errors: ['path already in use: invalid configuration'] },
    })
  })

  it.each([
    [{ type: 'nosuch' }, 'unknown backend type: "nosuch": invalid configuration'],
    [{ type: 'socket' }, 'audit devices of type socket are not simulated: use file'],
    [{ type: 'file' }, 'unable to create new audit backend: "file_path" is required: invalid configuration'],
    [
      { type: 'file', options: { file_path: 'x', format: 'xml' } },
      'unable to create new audit backend: unsupported "format": invalid configuration',
    ],
  ])('rejects %j', (body, error) => {
    expect(node.ask('POST', 'sys/audit/x', body)).toMatchObject({ status: 400, body: { errors: [error] } })
  })

  it('hashes only for an existing device', () => {
    const hash = (body: JsonObject): VaultReply => node.ask('POST', 'sys/audit-hash/file', body)
    expect(hash({ input: 'x' })).toMatchObject({ status: 400, body: { errors: ['unknown audit backend "file/"'] } })
    expect(hash({})).toMatchObject({ status: 400, body: { errors: ['the "input" parameter is empty'] } })
  })
})

it.each([
  ['prefix', 'a', 'allow_audit_log_prefixing'],
  ['mode', '0755', 'executable'],
  ['mode', '0601', 'executable'],
  ['file_path', '', 'file path is required'],
])('a device with the %s %j is refused', (name, value, why) => {
  expect(enable({ [name]: value })).toMatchObject({ status: 400, body: { errors: [expect.stringContaining(why)] } })
  expect(node.auditLines).toEqual([])
})
