/** What a token gets from its role, its entity and its groups, and what a lookup shows of it. */

import { seconds, type JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { planExternalGroups } from '../../../dist/auth/external-groups.js'
import { beginTurn } from '../../../dist/step.js'
import { oneNode } from '../../one-node.ts'
import { makeToken } from '../../reply-parts.ts'
import { fetchText, send, succeed, summarize } from '../../tables.ts'

test('a lookup shows the role, the addresses, the policies of the identity, and the last renewal', () => {
  const node = oneNode()
  const role = { allowed_entity_aliases: 'ann', allowed_policies: 'a', token_bound_cidrs: '10.0.0.0/8' }
  succeed(node, 'auth/token/roles/app', role)
  const body = { entity_alias: 'ann', period: '1h', display_name: 'my app' }
  const { client_token: token = '', entity_id: entity = '' } = succeed(node, 'auth/token/create/app', body)
  for (const name of ['one', 'two'])
    succeed(node, 'identity/group', { name, policies: name, member_entity_ids: [entity] })
  node.pass(seconds(60))
  succeed(node, 'auth/token/roles/app', { token_period: '2h' })
  succeed(node, 'auth/token/renew', { token })
  node.pass(seconds(10))
  const shown = succeed(node, 'auth/token/lookup', { token })
  expect(shown).toMatchObject({
    bound_cidrs: ['10.0.0.0/8'],
    display_name: 'token-my-app',
    expire_time: '2026-01-01T02:01:00Z',
    identity_policies: ['one', 'two'],
    issue_time: '2026-01-01T00:00:00Z',
    last_renewal: '2026-01-01T00:01:00Z',
    last_renewal_time: 1_767_225_660,
    orphan: false,
    period: 3600,
    renewable: true,
    role: 'app',
    ttl: 7190,
  })
  expect(shown['external_namespace_policies']).toEqual({})
  const batch = makeToken(node, { type: 'batch', policies: 'a', ttl: 60 })
  const ofBatch = succeed(node, 'auth/token/lookup', { token: batch })
  expect(ofBatch).toMatchObject({ display_name: 'token', renewable: false, ttl: 60 })
  for (const field of ['period', 'role', 'bound_cidrs', 'identity_policies']) expect(ofBatch).not.toHaveProperty(field)
})

// prettier-ignore
test.each<[JsonObject, JsonObject, JsonObject | string]>([
  [{ allowed_policies_glob: 'a*' }, { policies: ['ab'] }, { policies: ['ab', 'default'] }],
  [{ allowed_policies_glob: 'a*' }, { policies: ['b'] }, `token policies (["b" "default"]) must be subset of the role's allowed policies (["default"]) or glob policies (["a*"])`],
  [{ disallowed_policies: 'b' }, { policies: ['b'] }, 'token policy "b" is disallowed by this role'],
  [{ disallowed_policies_glob: 'b*' }, { policies: ['bc'] }, 'token policy "bc" is disallowed by this role'],
  [{ disallowed_policies: 'b' }, {}, { policies: ['root'] }],
  [{ token_type: 'service' }, { type: 'batch', policies: ['a'] }, { token_type: 'service' }],
  [{ token_period: 60 }, { policies: ['a'] }, { lease_duration: 60 }],
  [{ token_period: 60 }, { policies: ['a'], period: '30' }, { lease_duration: 30 }],
  [{ token_explicit_max_ttl: 60 }, { policies: ['a'], type: 'batch', ttl: '90' }, { lease_duration: 90 }],
])('the role %j and the request %j give %j', (role, body, expected) => {
  const node = oneNode()
  succeed(node, 'auth/token/roles/app', role)
  const reply = send(node, 'auth/token/create/app', body)
  expect(reply.body).toMatchObject(typeof expected === 'string' ? { errors: [expected] } : { auth: expected })
})

test('a disabled entity can neither log in nor use its tokens', () => {
  const node = oneNode()
  succeed(node, 'sys/auth/userpass', { type: 'userpass' })
  succeed(node, 'auth/userpass/users/ann', { password: 'pw' })
  const login = ['auth/userpass/login/ann', { password: 'pw' }, null] as const
  const { client_token: token, entity_id: entity } = succeed(node, ...login) as Record<string, string>
  succeed(node, `identity/entity/id/${entity}`, { disabled: true })
  expect(summarize(send(node, ...login))).toEqual([403, 'permission denied'])
  expect(summarize(send(node, 'GET auth/token/lookup-self', undefined, token))).toEqual([403, 'permission denied'])
})

test('a login changes only those external groups of its own mount whose membership differs', () => {
  const node = oneNode()
  const [mountAccessor = '', other = ''] = ['own', 'other'].map((name) => {
    succeed(node, `sys/auth/${name}`, { type: 'jwt' })
    return fetchText(node, 'accessor', `GET sys/auth/${name}`)
  })
  const addGroup = (name: string, mount_accessor: string): string =>
    fetchText(node, 'canonical_id', 'identity/group-alias', { name, mount_accessor })
  const [joined] = [addGroup('ops', mountAccessor), addGroup('dev', mountAccessor), addGroup('ops', other)]
  const turn = beginTurn(node.state, node.now(), node.crypto)
  const changed = planExternalGroups(turn, { entityId: 'ann', mountAccessor, groups: ['ops'] })
  expect(changed).toMatchObject([{ id: joined, memberEntityIds: ['ann'] }])
})

test('a value is deleted from the cubbyhole, and a token in a namespace gets no custom id', () => {
  const node = oneNode()
  succeed(node, 'cubbyhole/a', { a: 1 })
  succeed(node, 'DELETE cubbyhole/a')
  expect(send(node, 'GET cubbyhole/a').status).toBe(404)
  succeed(node, 'sys/namespaces/a')
  const error = 'token IDs can only be manually specified in the root namespace'
  expect(summarize(send(node, 'a/auth/token/create', { id: 'mine' }))).toEqual([400, error])
})
