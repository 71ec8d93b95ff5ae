import { describe, expect, it } from 'vitest'
import { oneNode } from '../one-node.ts'
import { makeToken, objectAt } from '../reply-parts.ts'

describe('sys/internal/ui/mounts', () => {
  const node = oneNode()
  node.ask('POST', 'sys/mounts/deep/kv', { type: 'kv' })
  node.ask('POST', 'sys/auth/open', { type: 'userpass', config: { listing_visibility: 'unauth' } })

  const holder = (policy: string): string => {
    node.ask('PUT', 'sys/policy/p', { policy })
    return makeToken(node, { policies: ['p'], no_default_policy: true })
  }
  const statusOf = (path: string, policy: string): number =>
    node.ask('GET', `sys/internal/ui/mounts/${path}`, undefined, holder(policy)).status

  it('returns the mount of a path, with its version as a string', () => {
    expect(node.ask('GET', 'sys/internal/ui/mounts/secret/app/db').body?.['data']).toMatchObject({
      path: 'secret/',
      type: 'kv',
      options: { version: '2' },
    })
    expect(node.ask('GET', 'sys/internal/ui/mounts/deep/kv').body?.['data']).toMatchObject({ path: 'deep/kv/' })
  })

  it('shows the lockout of a mount after it is tuned', () => {
    const tuned = oneNode()
    tuned.ask('POST', 'sys/auth/users', { type: 'userpass' })
    tuned.ask('POST', 'sys/auth/users/tune', { user_lockout_config: { lockout_threshold: '3' } })
    const mount = { config: { user_lockout_config: { user_lockout_threshold: 3 } } }
    expect(tuned.ask('GET', 'sys/internal/ui/mounts').body).toMatchObject({ data: { auth: { 'users/': mount } } })
    expect(tuned.ask('GET', 'sys/internal/ui/mounts/auth/users').body).toMatchObject({ data: mount })
  })

  it.each([
    ['secret/x', 'path "secret/data/app" { capabilities = ["read"] }', 200],
    ['secret/x', 'path "secret/data/app/*" { capabilities = ["list"] }', 200],
    ['secret/x', 'path "secret/*" { capabilities = ["read"] }', 200],
    ['secret/x', 'path "sec*" { capabilities = ["read"] }', 200],
    ['secret/x', 'path "+/data/*" { capabilities = ["read"] }', 200],
    ['deep/kv/x', 'path "deep/+/x" { capabilities = ["read"] }', 200],
    ['deep/kv/x', 'path "deep/+/+/x" { capabilities = ["deny"] }', 403],
    ['secret/x', 'path "deep/+/x" { capabilities = ["read"] }', 403],
    ['secret/x', 'path "secret/data/app" { capabilities = ["deny"] }', 403],
    ['secret/x', 'path "other/*" { capabilities = ["read"] }', 403],
    ['none/x', 'path "*" { capabilities = ["read"] }', 403],
  ])('returns for %s with %s: %i', (path, policy, status) => {
    expect(statusOf(path, policy)).toBe(status)
  })

  it('returns the same error for a missing mount and a denied one, and needs a token', () => {
    const text = (path: string): string =>
      `preflight capability check returned 403, please ensure client's policies grant access to path "${path}"`
    const token = holder('path "other/*" { capabilities = ["read"] }')
    for (const path of ['secret/', 'none/']) {
      expect(node.ask('GET', `sys/internal/ui/mounts/${path}`, undefined, token).body).toEqual({ errors: [text(path)] })
    }
    expect(node.ask('GET', 'sys/internal/ui/mounts/secret', undefined, null)).toMatchObject({
      status: 403,
      body: { errors: ['permission denied'] },
    })
  })

  it('lists public mounts without a token, and accessible ones with a token', () => {
    expect(node.ask('GET', 'sys/internal/ui/mounts', undefined, null).body?.['data']).toEqual({
      auth: { 'open/': { description: '', options: {}, type: 'userpass' } },
      secret: {},
    })
    const token = holder('path "secret/*" { capabilities = ["read"] }')
    const reply = node.ask('GET', 'sys/internal/ui/mounts', undefined, token)
    expect(Object.keys(objectAt(reply, 'data.secret'))).toEqual(['secret/'])
    expect(Object.keys(objectAt(reply, 'data.auth'))).toEqual(['open/'])
    expect(node.ask('GET', 'sys/internal/ui/mounts', undefined, 'unknown').status).toBe(403)
  })
})
