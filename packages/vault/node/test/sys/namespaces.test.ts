import type { JsonObject, VaultReply } from '@fourtwelve/protocol'
import { beforeEach, describe, expect, it } from 'vitest'
import { oneNode, type OneNode } from '../one-node.ts'

let node: OneNode
beforeEach(() => {
  node = oneNode()
  node.ask('POST', 'sys/namespaces/team')
})

const dataOf = (path: string, token?: string): JsonObject =>
  node.ask('GET', path, undefined, token).body?.['data'] as JsonObject
const refusal = (error: string): object => ({ status: 400, body: { errors: [error] } })

interface Auth {
  readonly client_token: string
  readonly accessor: string
}
const authOf = ({ body }: VaultReply): Auth => body?.['auth'] as unknown as Auth
const createToken = (path: string, body: JsonObject): string => authOf(node.ask('POST', path, body)).client_token

describe('sys/namespaces', () => {
  it('creates, lists and reads namespaces below the one of the request', () => {
    const created = node.ask('POST', 'sys/namespaces/other', { custom_metadata: { owner: 'ann' } })
    const info = { custom_metadata: { owner: 'ann' }, id: expect.stringMatching(/^[0-9A-Za-z]{5}$/), path: 'other/' }
    expect(created).toMatchObject({ status: 200, body: { data: info } })
    expect(node.ask('POST', 'team/sys/namespaces/app').body).toMatchObject({ data: { path: 'team/app/' } })
    expect(dataOf('sys/namespaces/other')).toEqual(info)
    expect(node.ask('LIST', 'sys/namespaces').body).toMatchObject({
      data: { keys: ['other/', 'team/'], key_info: { 'other/': info } },
    })
    expect(node.ask('LIST', 'team/sys/namespaces').body).toMatchObject({ data: { keys: ['app/'] } })
    expect(node.ask('GET', 'sys/namespaces/none').status).toBe(404)
  })

  it('patches metadata with any name', () => {
    node.ask('PATCH', 'sys/namespaces/team', { custom_metadata: { ['__proto__']: 'kept' } })
    expect(JSON.stringify(dataOf('sys/namespaces/team'))).toContain('{"__proto__":"kept"}')
  })

  it('rejects names that a namespace cannot have', () => {
    expect(node.ask('POST', 'sys/namespaces/a/b')).toMatchObject(refusal('"/" is not allowed in namespace names'))
    expect(node.ask('POST', 'sys/namespaces/auth').status).toBe(400)
    expect(node.ask('POST', 'sys/namespaces/secret').status).toBe(400)
    expect(node.ask('POST', 'sys/mounts/team', { type: 'kv' })).toMatchObject(
      refusal('path is already in use at team/'),
    )
  })

  it('cannot contain what is mounted already', () => {
    node.ask('POST', 'sys/mounts/other/kv', { type: 'kv' })
    expect(node.ask('POST', 'sys/namespaces/other')).toMatchObject(
      refusal('new namespace conflicts with existing mount: other/kv/'),
    )
  })

  it('are left out of what a response says of paths inside', () => {
    const policy = 'path "kv/*" { capabilities = ["read"] }'
    node.ask('POST', 'team/sys/policies/acl/reader', { policy })
    const token = createToken('team/auth/token/create', { policies: ['reader'] })
    const held = node.ask('POST', 'team/sys/capabilities-self', { path: 'kv/x' }, token)
    expect(held.body?.['data']).toEqual({ capabilities: ['read'], 'kv/x': ['read'] })
    const missing = 'no handler for route "kv/x". route entry not found.'
    expect(node.ask('GET', 'team/kv/x').body).toEqual({ errors: [missing] })
  })

  it('have a default policy each', () => {
    node.ask('POST', 'sys/namespaces/other')
    for (const namespace of ['team', 'other']) {
      const token = createToken(`${namespace}/auth/token/create`, { policies: ['none'] })
      expect(node.ask('GET', `${namespace}/auth/token/lookup-self`, undefined, token).status).toBe(200)
    }
  })

  it('changes the metadata of one that exists, and keeps its id', () => {
    const { id } = dataOf('sys/namespaces/team')
    node.ask('POST', 'sys/namespaces/team', { custom_metadata: { a: '1', b: '2' } })
    node.ask('PATCH', 'sys/namespaces/team', { custom_metadata: { a: null, c: '3' } })
    expect(dataOf('sys/namespaces/team')).toEqual({ id, path: 'team/', custom_metadata: { b: '2', c: '3' } })
  })

  it('deletes a namespace with its mounts, secrets, policies and tokens', () => {
    node.ask('POST', 'team/sys/mounts/secret', { type: 'kv' })
    node.ask('PUT', 'team/secret/app', { a: 1 })
    node.ask('PUT', 'team/sys/policies/acl/all', { policy: 'path "*" { capabilities = ["read"] }' })
    const service = createToken('team/auth/token/create', { policies: ['all'] })
    const batch = createToken('team/auth/token/create', { policies: ['all'], type: 'batch' })
    const accessor = (dataOf('team/sys/auth')['token/'] as JsonObject)['accessor'] ?? ''
    node.ask('POST', 'team/identity/entity', { name: 'ann' })
    node.ask('POST', 'team/identity/entity-alias', { name: 'ann', mount_accessor: accessor })
    node.ask('POST', 'team/identity/group', { name: 'people' })
    node.ask('POST', 'sys/quotas/rate-limit/q', { path: 'team', rate: 1000 })
    const before = node.state.store.size
    expect(node.ask('DELETE', 'sys/namespaces/team').body).toMatchObject({
      warnings: [expect.stringContaining('Namespace deletion has been queued')],
    })
    expect(node.ask('GET', 'team/secret/app').status).toBe(404)
    const left = [...node.state.store.entries()].filter(([key, value]) => JSON.stringify([key, value]).includes('team'))
    expect(left).toEqual([])
    expect(node.state.store.size).toBeLessThan(before)

    node.ask('POST', 'sys/namespaces/team')
    expect(node.ask('LIST', 'team/identity/entity/name').status).toBe(404)
    for (const token of [service, batch]) {
      expect(node.ask('GET', 'team/auth/token/lookup-self', undefined, token).status).toBe(403)
    }
  })

  it('keeps one that contains others', () => {
    node.ask('POST', 'team/sys/namespaces/app')
    expect(node.ask('DELETE', 'sys/namespaces/team').status).toBe(400)
    expect(dataOf('sys/namespaces/team')).toBeDefined()
  })
})

describe('a namespace with a bar in its name', () => {
  it('shares nothing with the nested one that has a slash there', () => {
    const policy = 'path "*" { capabilities = ["read"] }'
    node.ask('POST', 'team/sys/namespaces/app')
    expect(node.ask('POST', 'sys/namespaces/team|app').status).toBe(200)
    node.ask('PUT', 'team|app/sys/policies/acl/all', { policy })
    expect(node.ask('GET', 'team|app/sys/policies/acl/all').status).toBe(200)
    expect(node.ask('GET', 'team/app/sys/policies/acl/all').status).toBe(404)
  })
})

describe('the namespace above another', () => {
  it('cannot disable what the other one has mounted', () => {
    for (const path of ['sys', 'auth/token'])
      expect(node.ask('DELETE', `sys/mounts/team/${path}`)).toMatchObject(
        refusal('failed to taint entry in mounts table'),
      )
    expect(node.ask('GET', 'team/sys/mounts').status).toBe(200)
  })

  it('neither lists nor revokes the leases of the other by their path', () => {
    const token = createToken('team/auth/token/create', { policies: ['default'] })
    expect(node.ask('LIST', 'team/sys/leases/lookup/auth/token/create').status).toBe(200)
    expect(node.ask('LIST', 'sys/leases/lookup/team/auth/token/create').status).toBe(404)
    expect(node.ask('POST', 'sys/leases/revoke-prefix/team/auth').status).toBe(204)
    expect(node.ask('GET', 'team/auth/token/lookup-self', undefined, token).status).toBe(200)
    node.ask('POST', 'team/sys/leases/revoke-prefix/auth')
    expect(node.ask('GET', 'team/auth/token/lookup-self', undefined, token).status).toBe(403)
  })
})

describe('in a namespace', () => {
  it('has mounts and policies of its own', () => {
    expect(Object.keys(dataOf('team/sys/mounts'))).toEqual(['cubbyhole/', 'identity/', 'sys/'])
    expect(dataOf('team/sys/mounts')).toMatchObject({ 'sys/': { type: 'ns_system' } })
    expect(Object.keys(dataOf('team/sys/auth'))).toEqual(['token/'])
    expect(node.ask('POST', 'team/sys/mounts/secret', { type: 'kv-v2' }).status).toBe(204)
    node.ask('PUT', 'team/secret/data/app', { data: { a: 1 } })
    expect(dataOf('team/secret/data/app')).toMatchObject({ data: { a: 1 } })
    expect(node.ask('GET', 'secret/data/app').status).toBe(404)
    expect(dataOf('team/sys/internal/ui/mounts/secret/data/app')).toMatchObject({ path: 'secret/' })
    expect(node.ask('LIST', 'team/sys/policies/acl').body).toMatchObject({ data: { keys: ['default'] } })
    expect(node.ask('GET', 'team/sys/metrics').status).toBe(404)
  })

  it('gives tokens that work there and below, and nowhere else', () => {
    const policy = 'path "secret/*" { capabilities = ["create", "read"] }'
    node.ask('PUT', 'team/sys/policies/acl/app', { policy })
    node.ask('POST', 'team/sys/mounts/secret', { type: 'kv' })
    node.ask('POST', 'team/sys/auth/userpass', { type: 'userpass' })
    node.ask('POST', 'team/auth/userpass/users/ann', { password: 'pw', token_policies: 'app' })
    const auth = authOf(node.ask('POST', 'team/auth/userpass/login/ann', { password: 'pw' }, null))
    const token = auth.client_token
    expect(token).toMatch(/^hvs\.[0-9A-Za-z_-]{90,}$/)
    expect(auth).toMatchObject({ policies: ['app', 'default'], accessor: expect.stringMatching(/^\w{24}\.\w{5}$/) })
    expect(node.ask('PUT', 'team/secret/a', { x: 1 }, token).status).toBe(204)
    expect(node.ask('GET', 'secret/data/a', undefined, token).status).toBe(403)
    expect(dataOf('team/auth/token/lookup-self', token)).toMatchObject({
      namespace_path: 'team/',
      path: 'auth/userpass/login/ann',
      display_name: 'userpass-ann',
    })
    expect(node.ask('POST', 'sys/capabilities-self', { path: 'a' }, token).status).toBe(403)
    expect(node.ask('POST', 'team/auth/token/renew-self', {}, token).status).toBe(200)
    expect(node.ask('LIST', 'team/auth/token/accessors').body).toMatchObject({ data: { keys: [auth.accessor] } })
  })

  it('shows the id of the namespace in a batch token only', () => {
    const { id } = dataOf('sys/namespaces/team')
    const batch = createToken('team/auth/token/create', { policies: ['default'], type: 'batch' })
    expect(batch.split('.')).toEqual(['hvb', expect.any(String), id])
    expect(node.ask('GET', 'team/auth/token/lookup-self', undefined, batch).status).toBe(200)
  })

  it('gives a token none of the policies of its parent in the parent namespace', () => {
    const policy = 'path "team/auth/token/*" { capabilities = ["update", "sudo"] }'
    node.ask('PUT', 'sys/policies/acl/creator', { policy })
    for (const parent of [undefined, createToken('auth/token/create', { policies: ['creator'] })])
      for (const path of ['team/auth/token/create', 'team/auth/token/create-orphan'])
        expect(node.ask('POST', path, {}, parent).body).toMatchObject({ auth: { policies: ['default'] } })
  })

  it('lets only a token with sudo create a token from the parent namespace', () => {
    node.ask('PUT', 'sys/policies/acl/no-sudo', { policy: 'path "team/auth/token/*" { capabilities = ["update"] }' })
    const parent = createToken('auth/token/create', { policies: ['no-sudo'] })
    expect(node.ask('POST', 'team/auth/token/create', { policies: ['app'] }, parent).status).toBe(400)
  })

  it('has no root tokens', () => {
    expect(node.ask('POST', 'team/auth/token/create', { policies: ['root'] })).toMatchObject(
      refusal('root tokens may not be created from a parent namespace'),
    )
    expect(node.ask('POST', 'team/auth/token/create', { policies: ['default'], id: 'mine' })).toMatchObject(
      refusal('token IDs can only be manually specified in the root namespace'),
    )
  })
})
