/** Logins with signed tokens (docs/vault/auth.md#jwt). test/real/differential compares many more with a real server. */

import { MICROS_PER_SECOND, type JsonObject, type VaultReply } from '@fourtwelve/protocol'
import { beforeEach, expect, test } from 'vitest'
import { CERTIFICATE } from '../../../../sdk/test/formats/jose/certificate.ts'
import { createKey, signToken } from '../../../../sdk/test/formats/jose/sign-token.ts'
import { errorsIn, NodeGroup, post } from '../../../../node/test/node-group.ts'
import { oneNode, type OneNode } from '../../../../node/test/one-node.ts'
import { objectAt, part, textAt } from '../../../../node/test/reply-parts.ts'

const KEY = createKey('ES256')
const CONFIG = { jwt_validation_pubkeys: KEY.publicPem, default_role: 'ci' }
const ROLE: JsonObject = {
  role_type: 'jwt',
  user_claim: 'sub',
  bound_audiences: 'vault',
  bound_claims_type: 'glob',
  bound_claims: { project: 'group/*' },
  claim_mappings: { project: 'project' },
  token_policies: 'dev',
}

let node: OneNode
beforeEach(() => {
  node = oneNode()
  node.ask('POST', 'sys/auth/jwt', { type: 'jwt' })
  node.ask('POST', 'auth/jwt/config', CONFIG)
  node.ask('POST', 'auth/jwt/role/ci', ROLE)
})

const claims = (more: JsonObject = {}): JsonObject => {
  const now = Math.trunc(node.now() / MICROS_PER_SECOND)
  return { iat: now, exp: now + 600, aud: 'vault', sub: 'job-7', project: 'group/app', ...more }
}
const logIn = (token: string): VaultReply => node.ask('POST', 'auth/jwt/login', { jwt: token }, null)
const logInWith = (more: JsonObject): VaultReply => logIn(signToken('ES256', KEY.privateKey, claims(more)))

test('a login gives a token for the user in the claims', () => {
  const reply = logInWith({})
  expect(reply.body?.['auth']).toMatchObject({
    metadata: { project: 'group/app', role: 'ci' },
    policies: ['default', 'dev'],
  })
  const found = node.ask('GET', 'auth/token/lookup-self', undefined, textAt(reply, 'auth.client_token'))
  expect(part(found, 'data.display_name')).toBe('jwt-job-7')
})

test('a claim is mapped to any name, and its lone surrogates become U+FFFD, which every node can store', () => {
  node.ask('POST', 'auth/jwt/role/ci', { ...ROLE, claim_mappings: { project: '__proto__' } })
  const metadata = objectAt(logInWith({ project: 'group/\ud800' }), 'auth.metadata')
  expect(Object.entries(metadata)).toContainEqual(['__proto__', 'group/\ufffd'])
})

test.each<[string, JsonObject]>([
  ['error validating token: invalid audience (aud) claim', { aud: 'other' }],
  ['error validating token: invalid expiration time (exp) claim: token is expired', { exp: 1 }],
  ['error validating claims: claim "project" does not match', { project: 'other/app' }],
  ['claim "sub" not found in token', { sub: null }],
])('%s', (error, more) => {
  const reply = logInWith(more)
  expect(reply.status).toBe(400)
  expect(reply.body?.['errors']).toEqual([expect.stringContaining(error)])
})

test('bound claims are checked for globs only when they are given', () => {
  node.ask('POST', 'auth/jwt/role/ci', { ...ROLE, bound_claims_type: 'string', bound_claims: { project: [5] } })
  expect(node.ask('POST', 'auth/jwt/role/ci', { role_type: 'jwt', bound_claims_type: 'glob' }).status).toBe(204)
  expect(node.ask('POST', 'auth/jwt/role/ci', { ...ROLE, bound_claims: { project: [5] } })).toMatchObject({
    status: 400,
    body: { errors: ['claim is not a string: 5'] },
  })
})

test('the groups in a claim are external groups of the user', () => {
  node.ask('POST', 'auth/jwt/role/ci', { ...ROLE, groups_claim: 'groups' })
  const group = node.ask('POST', 'identity/group', { type: 'external', name: 'ops', policies: 'ops' })
  const { accessor } = objectAt(node.ask('GET', 'sys/auth/jwt'), 'data')
  const canonical_id = textAt(group, 'data.id')
  node.ask('POST', 'identity/group-alias', { name: 'ops-team', mount_accessor: accessor ?? '', canonical_id })
  expect(part(logInWith({ groups: ['ops-team', 'x'] }), 'auth.identity_policies')).toEqual(['ops'])
  expect(part(logInWith({ groups: [] }), 'auth.identity_policies')).toBeUndefined()
})

test('a token of another key is invalid', () => {
  const reply = logIn(signToken('ES256', createKey('ES256').privateKey, claims()))
  expect(reply.body?.['errors']).toEqual([expect.stringContaining('no known key successfully validated')])
})

test('keys that a server would fetch are not simulated, and the error says so', () => {
  const reply = node.ask('POST', 'auth/jwt/config', { jwks_url: 'https://ci.example/jwks' })
  expect(reply.status).toBe(400)
  expect(reply.body?.['errors']).toEqual([expect.stringContaining('jwks_url is not simulated')])
})

const BROKEN_CERTIFICATE = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----'

test.each([
  ['jwks_url', 'jwks_ca_pem', 'junk', 'error checking jwks_ca_pem'],
  ['jwks_url', 'jwks_ca_pem', BROKEN_CERTIFICATE, 'error checking jwks_ca_pem'],
  ['jwks_url', 'jwks_ca_pem', KEY.publicPem, 'error checking jwks_ca_pem'],
  ['oidc_discovery_url', 'oidc_discovery_ca_pem', 'junk', 'error checking oidc discovery URL'],
  ['jwks_url', 'jwks_ca_pem', `# a comment\n${BROKEN_CERTIFICATE}\n${CERTIFICATE}`, 'jwks_url is not simulated'],
  ['jwks_url', 'oidc_discovery_ca_pem', 'junk', 'jwks_url is not simulated'],
])('the CA of a %s must have a certificate: %s, case %#', (url, ca, pem, error) => {
  const reply = node.ask('POST', 'auth/jwt/config', { [url]: 'https://ci.example', [ca]: pem })
  expect(reply).toMatchObject({ status: 400, body: { errors: [expect.stringContaining(error)] } })
})

test('a standby that lags does not know a new role', () => {
  const group = new NodeGroup({ given: [post('sys/auth/jwt', { type: 'jwt' }), post('auth/jwt/config', CONFIG)] })
  group.ask(0, 'POST', 'auth/jwt/role/ci', { json: ROLE })
  const login = group.ask(1, 'POST', 'auth/jwt/login', { token: null, json: { jwt: 'x.y.z' } })
  expect(login.reply.status).toBe(400)
  expect(errorsIn(login)).toEqual(['role "ci" could not be found'])
})
