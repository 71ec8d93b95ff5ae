/** The keys, roles, templates and introspection of identity tokens. */

import { seconds, type JsonObject } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { oneNode } from '../one-node.ts'
import { fetchText, send, succeed, testRefusals } from '../tables.ts'

const OIDC = 'identity/oidc'

function createIssuer() {
  const node = oneNode()
  succeed(node, 'sys/auth/userpass', { type: 'userpass' })
  succeed(node, 'sys/policies/acl/all', { policy: 'path "identity/*" { capabilities = ["read"] }' })
  succeed(node, 'auth/userpass/users/ann', { password: 'pw', token_policies: ['all'] })
  const login = succeed(node, 'auth/userpass/login/ann', { password: 'pw' }, null)
  const [user, entity] = [login['client_token'] as string, login['entity_id'] as string]
  succeed(node, `${OIDC}/key/app`, { algorithm: 'EdDSA', allowed_client_ids: 'shop', verification_ttl: '2h' })
  succeed(node, `${OIDC}/role/app`, { key: 'app', client_id: 'shop', ttl: '1h' })
  const issue = (): string => succeed(node, `GET ${OIDC}/token/app`, undefined, user)['token'] as string
  const introspect = (token: string, more: JsonObject = {}) => succeed(node, `${OIDC}/introspect`, { token, ...more })
  const countKeys = (): number => (succeed(node, `GET ${OIDC}/.well-known/keys`)['keys'] as unknown[]).length
  return { node, user, entity, issue, introspect, countKeys }
}

const readClaims = (token: string): JsonObject =>
  JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as JsonObject

describe('refusals', () => {
  const { node } = createIssuer()
  succeed(node, `${OIDC}/role/other`, { key: 'app', client_id: 'other', ttl: '1h' })
  const role = `${OIDC}/role/app`
  const noValue = 'error parsing template: no value could be found for one of the template directives'
  const unbalanced = 'error parsing template: unbalanced templating characters'
  const restricted = 'iat, aud, exp, iss, sub, namespace, nonce, auth_time, at_hash, c_hash'
  // prettier-ignore
  testRefusals(node, [
    [`${OIDC}/config`, { issuer: 'https://example.com/path' }, 400, 'invalid issuer, which must include only a scheme, host, and optional port (e.g. https://example.com:8200)'],
    [`${OIDC}/key/new`, { rotation_period: 59 }, 400, 'rotation_period must be at least one minute'],
    [`${OIDC}/key/new`, { rotation_period: 60, verification_ttl: 601 }, 400, 'verification_ttl cannot be longer than 10x rotation_period'],
    [`${OIDC}/key/new`, { algorithm: 'HS256' }, 400, 'unknown signing algorithm "HS256"'],
    [`${OIDC}/key/app`, { verification_ttl: 3599 }, 400, 'unable to update key "app" because it is currently referenced by one or more roles with a token ttl greater than 3599 seconds'],
    [`DELETE ${OIDC}/key/default`, {}, 400, 'deletion of key "default" not allowed'],
    [`DELETE ${OIDC}/key/app`, {}, 400, 'unable to delete key "app" because it is currently referenced by these roles: app, other'],
    [`${OIDC}/key/none/rotate`, {}, 400, 'no named key found at "none"'],
    [`${OIDC}/role/new`, {}, 400, 'the key parameter is required'],
    [role, { key: 'none' }, 400, 'cannot find key "none"'],
    [role, { ttl: 7201 }, 400, "a role's token ttl cannot be longer than the verification_ttl of the key it references"],
    [role, { template: '{"a": {{identity.entity.id' }, 400, unbalanced],
    [role, { template: '{"a": {{identity.entity.id}} }} }' }, 400, unbalanced],
    [role, { template: '{"a": {{other}} }' }, 400, noValue],
    [role, { template: '{"a": {{identity.entity.other}} }' }, 400, noValue],
    [role, { template: '{"a": 1' }, 400, 'error parsing template JSON: unexpected end of JSON input'],
    [role, { template: '{"sub": 1}' }, 400, `top level key "sub" not allowed. Restricted keys: ${restricted}`],
    [`GET ${OIDC}/token/none`, {}, 400, 'role "none" not found'],
    [`GET ${OIDC}/token/other`, {}, 400, 'the key "app" does not list the client ID of the role "other" as an allowed client ID'],
    [`GET ${OIDC}/token/app`, {}, 400, "no entity associated with the request's token"],
  ])

  test.each(['[1]', '{"a": x}', '{"a": {{time.now.plus.x}} }'])('the template %s is refused', (template) => {
    const reply = send(node, role, { template })
    expect(reply).toMatchObject({ status: 400, body: { errors: [expect.stringMatching(/^error parsing template/)] } })
  })
})

test('a template names the entity, its aliases, its groups and the time', () => {
  const { node, entity, issue } = createIssuer()
  const accessor = fetchText(node, 'accessor', 'GET sys/auth/userpass')
  const alias = fetchText(node, 'id', 'identity/entity-alias', {
    name: 'ann',
    mount_accessor: accessor,
    custom_metadata: { desk: '7' },
  })
  succeed(node, `identity/entity/id/${entity}`, { metadata: { city: 'Oslo' } })
  const group = fetchText(node, 'id', 'identity/group', { name: 'team', member_entity_ids: [entity] })
  const ofIdentity = {
    id: entity,
    metadata: { city: 'Oslo' },
    'metadata.city': 'Oslo',
    'metadata.none': '',
    'groups.names': ['team'],
    'groups.ids': [group],
    [`aliases.${accessor}.id`]: alias,
    [`aliases.${accessor}.name`]: 'ann',
    [`aliases.${accessor}.custom_metadata.desk`]: '7',
    'aliases.none.name': '',
  }
  const fields = Object.keys(ofIdentity).map((name) => `"${name}": {{identity.entity.${name}}}`)
  const template = `{${fields.join()}, "now": {{time.now}}, "later": {{time.now.plus.1h}}, "ago": {{time.now.minus.1m}} }`
  succeed(node, `${OIDC}/role/app`, { template: Buffer.from(template).toString('base64') })
  const claims = readClaims(issue())
  const now = Number(claims['iat'])
  expect(claims).toMatchObject({ ...ofIdentity, now, later: now + 3600, ago: now - 60, exp: now + 3600 })
})

test('an explicit issuer gets a warning, and makes earlier tokens invalid', () => {
  const { node, issue, introspect } = createIssuer()
  const earlier = issue()
  const configure = (body: JsonObject) => send(node, `${OIDC}/config`, body)
  expect(configure({ issuer: 'https://example.com' }).body?.['warnings']).toEqual([expect.stringMatching(/explicitly/)])
  expect(configure({}).status).toBe(204)
  expect(succeed(node, `GET ${OIDC}/config`)).toEqual({ issuer: 'https://example.com' })
  expect(readClaims(issue())['iss']).toBe(`https://example.com/v1/${OIDC}`)
  expect(introspect(earlier)).toEqual({ active: false, error: expect.stringMatching(/invalid issuer claim \(iss\)$/) })
  expect(configure({ issuer: '' }).status).toBe(204)
  expect(introspect(earlier)).toEqual({ active: true })
})

test('introspection names the reason for which a token is not active', () => {
  const { node, entity, issue, introspect } = createIssuer()
  const token = issue()
  const explain = (text: string, more?: JsonObject) => introspect(text, more)['error']
  expect(explain(token, { client_id: 'shop' })).toBeUndefined()
  expect(explain(token, { client_id: 'other' })).toMatch(/^error validating claims: .*invalid audience claim \(aud\)$/)
  expect(explain('text')).toMatch(/^error parsing token: /)
  expect(explain(token.replace(/[^.]+$/, 'A'.repeat(86)))).toBe('unable to validate the token signature')
  succeed(node, `identity/entity/id/${entity}`, { disabled: true })
  expect(explain(token)).toBe('entity is disabled')
  succeed(node, `DELETE identity/entity/id/${entity}`)
  expect(explain(token)).toBe('entity was not found')
})

test('a rotated key verifies tokens until its verification TTL ends', () => {
  const { node, issue, introspect, countKeys } = createIssuer()
  const token = issue()
  succeed(node, `${OIDC}/key/app/rotate`, { verification_ttl: 60 })
  succeed(node, `${OIDC}/key/app/rotate`)
  node.pass(seconds(59))
  expect([countKeys(), introspect(token)['active']]).toEqual([4, true])
  node.pass(seconds(1))
  expect([countKeys(), introspect(token)['active']]).toEqual([3, false])
})

test('a key keeps its ring in an update, and is deleted once no role uses it', () => {
  const { node, issue, introspect, countKeys } = createIssuer()
  const token = issue()
  succeed(node, `${OIDC}/key/app`, { rotation_period: 360, verification_ttl: 3600 })
  succeed(node, `${OIDC}/role/app`, { ttl: 3600 })
  const key = { algorithm: 'EdDSA', allowed_client_ids: ['shop'], rotation_period: 360, verification_ttl: 3600 }
  expect(succeed(node, `GET ${OIDC}/key/app`)).toEqual(key)
  expect(succeed(node, `GET ${OIDC}/role/app`)).toEqual({ client_id: 'shop', key: 'app', template: '', ttl: 3600 })
  expect([countKeys(), introspect(token)['active']]).toEqual([2, true])
  for (const path of ['role/app', 'key/app']) succeed(node, `DELETE ${OIDC}/${path}`)
  expect(send(node, `GET ${OIDC}/key/app`).status).toBe(404)
})
