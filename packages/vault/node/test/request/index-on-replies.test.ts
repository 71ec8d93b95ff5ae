/**
 * X-Vault-Index in responses (docs/vault/replication.md#index-on-responses): in every successful response to a write,
 * and in no other.
 */

import { decodeIndexState, isIndexStateError, type JsonObject, type Method } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { errorsIn, givenUser, login, NodeGroup, tokenIn, withConfig } from '../node-group.ts'

const LOCAL_INDEX = (value: string | null): unknown => {
  const state = decodeIndexState(value ?? '')
  return isIndexStateError(state) ? state : state.localIndex
}

describe('on the active node', () => {
  test.each([
    ['POST', 'secret/data/a', { data: {} }],
    ['POST', 'sys/policies/acl/p', { policy: 'path "x" { capabilities = ["read"] }' }],
    ['POST', 'auth/token/create', {}],
    ['POST', 'sys/mounts/kv', { type: 'kv' }],
    ['POST', 'cubbyhole/a', { n: 1 }],
    ['DELETE', 'secret/metadata/a', {}],
  ] as readonly (readonly [Method, string, JsonObject])[])(
    '%s %s returns the index of its last write',
    (method, path, json) => {
      const group = new NodeGroup({ given: [] })
      group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
      const { reply, served } = group.ask(0, method, path, { json })
      expect(reply.status).toBeLessThan(300)
      expect(LOCAL_INDEX(reply.index)).toBe(group.active.raft.log.lastIndex)
      expect(served.lastWritten).toBe(group.active.raft.log.lastIndex)
    },
  )

  test.each([
    ['secret/data/a', { data: {} }, true],
    ['auth/token/create', { policies: ['default'] }, false],
    ['cubbyhole/a', { n: 1 }, false],
  ])('%s: the replicated index is that of the last write that other clusters get', (path, json, isReplicated) => {
    const group = new NodeGroup()
    const { reply } = group.ask(0, 'POST', path, { json })
    const state = decodeIndexState(reply.index ?? '')
    const { lastIndex } = group.active.raft.log
    expect(state).toMatchObject({ localIndex: lastIndex, replicatedIndex: isReplicated ? lastIndex : 0 })
    // A node that has applied the write accepts the header.
    expect(group.ask(0, 'GET', 'secret/data/a', { index: [reply.index ?? ''] }).reply.status).not.toBe(412)
  })

  test('a renewal and a login return theirs', () => {
    const group = new NodeGroup({ given: givenUser() })
    const loggedIn = group.send(0, login())
    expect(LOCAL_INDEX(loggedIn.reply.index)).toBe(group.active.raft.log.lastIndex)
    const renewed = group.ask(0, 'POST', 'auth/token/renew-self', { token: tokenIn(loggedIn), json: {} })
    expect(LOCAL_INDEX(renewed.reply.index)).toBe(group.active.raft.log.lastIndex)
  })

  test('reads, errors and node-local responses have no index', () => {
    const group = new NodeGroup()
    for (const [method, path, json] of [
      ['GET', 'auth/token/lookup-self', undefined],
      ['GET', 'secret/data/none', undefined],
      ['POST', 'auth/token/lookup', {}],
      ['POST', 'auth/token/create', { type: 'nonsense' }],
      ['POST', 'sys/mounts/secret', { type: 'kv' }],
      ['GET', 'sys/health', undefined],
    ] as readonly (readonly [Method, string, JsonObject | undefined])[]) {
      const { reply } = group.ask(0, method, path, json === undefined ? {} : { json })
      expect([path, reply.index]).toEqual([path, null])
    }
  })

  test('a batch token writes nothing, so its response has no index', () => {
    const group = new NodeGroup()
    const { reply } = group.ask(0, 'POST', 'auth/token/create', { json: { type: 'batch', policies: ['default'] } })
    expect([reply.status, reply.index]).toEqual([200, null])
  })

  test.each(['revoke', 'revoke-orphan', 'revoke-accessor', 'revoke-self'])(
    '%s returns an index only with index_on_revoke',
    (path) => {
      for (const index_on_revoke of ['off', 'on'] as const) {
        const group = new NodeGroup({ config: withConfig({ index_on_revoke }) })
        const made = group.ask(0, 'POST', 'auth/token/create', { json: {} })
        const auth = made.reply.body?.['auth'] as JsonObject
        const token = tokenIn(made)
        const json: JsonObject = path === 'revoke-accessor' ? { accessor: auth['accessor'] ?? '' } : { token }
        const request = path === 'revoke-self' ? { json: {}, token } : { json }
        const { reply, served } = group.ask(0, 'POST', `auth/token/${path}`, request)
        expect(reply.status).toBe(204)
        expect(served.lastWritten).toBe(group.active.raft.log.lastIndex)
        expect(reply.index === null).toBe(index_on_revoke === 'off')
        if (reply.index !== null) expect(LOCAL_INDEX(reply.index)).toBe(group.active.raft.log.lastIndex)
      }
    },
  )

  // The rule is docs/vault/replication.md#community-edition.
  test('community returns no index', () => {
    const group = new NodeGroup({ config: withConfig({ edition: 'community' }) })
    for (const ordinal of [0, 1]) {
      const { reply } = group.ask(ordinal, 'POST', 'secret/data/a', { json: { data: {} } })
      expect([reply.status, reply.index]).toEqual([200, null])
    }
  })
})

describe('on a standby', () => {
  const wrote = (group: NodeGroup, begin: () => number): { readonly index: unknown; readonly head: number } => {
    const id = begin()
    group.settle()
    const { lastIndex } = group.active.raft.log
    group.catchUp()
    return { index: LOCAL_INDEX(group.responseTo(id)?.reply.index ?? null), head: lastIndex }
  }

  test('a forwarded write returns the index from the active node', () => {
    const group = new NodeGroup()
    const { index, head } = wrote(group, () =>
      group.begin(1, group.request('POST', 'secret/data/a', { json: { data: {} } })),
    )
    expect(index).toBe(head)
  })

  test('a token that is created by a call carries the index of its last write, and so does the response', () => {
    const group = new NodeGroup()
    const { index, head } = wrote(group, () => group.begin(1, group.request('POST', 'auth/token/create', { json: {} })))
    expect(index).toBe(head)
  })

  test('a login returns the index of its token; the first of a user that of the entity, also for a batch token', () => {
    const service = new NodeGroup({ given: givenUser() })
    const first = wrote(service, () => service.begin(1, login()))
    expect(first.index).toBe(first.head)
    const batch = new NodeGroup({ given: givenUser({ token_type: 'batch' }) })
    const entity = wrote(batch, () => batch.begin(1, login()))
    expect(entity.index).toBe(entity.head)
    // This node has applied the entity: the second token is created on the standby and writes nothing.
    expect(batch.send(1, login()).reply.index).toBeNull()
  })

  test('a rejected login that locks its user writes, and still returns an error without an index', () => {
    const group = new NodeGroup({ given: givenUser() })
    for (let failures = 0; failures < 4; failures++) expect(group.send(1, login('wrong')).reply.status).toBe(400)
    const before = group.active.raft.log.lastIndex
    const id = group.begin(1, login('wrong'))
    group.catchUp()
    const response = group.responseTo(id)
    expect(group.active.raft.log.lastIndex).toBe(before + 1)
    expect([response?.reply.status, response?.reply.index]).toEqual([400, null])
    expect(response === null ? null : errorsIn(response)).toEqual(['invalid username or password'])
  })
})
