/** What OpenBao's inline authentication refuses, and what its token cannot do because it is never stored. */

import {
  DEFAULT_SERVER_CONFIGS,
  vaultRequest,
  type InlineAuth,
  type JsonObject,
  type Method,
} from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { oneNode } from '../one-node.ts'
import { listed, succeed, summarize } from '../tables.ts'

const json = (value: JsonObject) => ({ kind: 'json', value }) as const
const LOGIN = {
  method: 'POST',
  path: 'auth/userpass/login/ann',
  headerNamespace: '',
  body: json({ password: 'pw' }),
} as const
const FAILED = 'failed to perform inline authentication:'

function start(user: JsonObject = {}) {
  const node = oneNode(DEFAULT_SERVER_CONFIGS.openbao)
  succeed(node, 'sys/auth/userpass', { type: 'userpass' })
  succeed(node, 'sys/policies/acl/all', { policy: 'path "*" { capabilities = ["read", "update"] }' })
  succeed(node, 'auth/userpass/users/ann', { password: 'pw', token_policies: 'all', ...user })
  const ask = (method: Method, path: string, inlineAuth: InlineAuth = LOGIN) =>
    node.send(vaultRequest(method, path, { inlineAuth }))
  return { node, ask }
}

// prettier-ignore
test.each<[InlineAuth, number, unknown]>([
  [{ error: 'bad header' }, 500, `${FAILED} bad header`],
  [{ ...LOGIN, headerNamespace: 'none/' }, 500, `${FAILED} inline auth namespace was not found`],
  [{ ...LOGIN, path: `${LOGIN.path}/` }, 400, "cannot write to a path ending in '/'"],
  [{ ...LOGIN, path: 'auth/token/create' }, 403, 'permission denied'],
  [{ ...LOGIN, path: 'sys/wrapping/lookup' }, 403, 'permission denied'],
  [{ ...LOGIN, method: 'GET' }, 405, `${FAILED} unsupported operation`],
  [{ ...LOGIN, body: json({ password: {} }) }, 400, expect.stringMatching(/^Field validation failed: /)],
  [{ ...LOGIN, body: json({ password: 'x' }) }, 400, 'invalid username or password'],
])('the login %j gets %i', (login, status, error) => {
  const reply = start().ask('GET', 'sys/mounts', login)
  expect(summarize(reply)).toEqual([status, error])
  expect(reply.headers?.['X-Vault-Inline-Auth-Failed']).toBe(status < 405 ? 'true' : undefined)
})

test.each<[Method, string, JsonObject, ...unknown[]]>([
  ['GET', 'sys/mounts', {}, 200],
  ['GET', 'sys/internal/ui/mounts', {}, 403, 'permission denied'],
  ['GET', 'sys/internal/ui/mounts/secret', {}, 403, 'permission denied'],
  ['POST', 'auth/token/create', {}, 400, 'parent token lookup failed: no parent found'],
  ['POST', 'sys/wrapping/unwrap', {}, 400, 'wrapping token is not valid or does not exist'],
  ['GET', 'sys/mounts', { token_bound_cidrs: '127.0.0.1' }, 200],
  ['GET', 'sys/mounts', { token_num_uses: 2 }, 500, listed('internal error')],
  ['GET', 'sys/mounts', { token_policies: 'root' }, 400, 'auth methods cannot create root tokens'],
])('%s %s of a user with %j gets %i', (method, path, user, ...expected) => {
  expect(summarize(start(user).ask(method, path))).toEqual(expected)
})

test('the token gets no lease', () => {
  const { node, ask } = start()
  succeed(node, 'sys/mounts/database', { type: 'database' })
  const connection = { plugin_name: 'postgresql-database-plugin', connection_url: 'none', verify_connection: false }
  succeed(node, 'database/config/db', { ...connection, allowed_roles: '*' })
  succeed(node, 'database/roles/app', { db_name: 'db', creation_statements: 'CREATE ROLE' })
  const error = 'requests with inline authentication cannot generate leases'
  expect(summarize(ask('GET', 'database/creds/app'))).toEqual([500, error])
})

test('the audit log has the login, and then the request', () => {
  const { node, ask } = start()
  succeed(node, 'sys/audit/file', { type: 'file', options: { file_path: 'stdout' } })
  const before = node.auditLines.length
  ask('GET', 'sys/mounts')
  expect(node.auditLines.slice(before).map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { type: 'request', request: { path: LOGIN.path } },
    { type: 'response', request: { path: LOGIN.path }, response: { auth: { display_name: 'userpass-ann' } } },
    { type: 'request', request: { path: 'sys/mounts' } },
    { type: 'response', request: { path: 'sys/mounts' } },
  ])
})

test('a user whom inline logins have locked is listed in sys/locked-users', () => {
  const { node, ask } = start()
  for (let attempt = 0; attempt < 5; attempt++) ask('GET', 'sys/mounts', { ...LOGIN, body: json({ password: 'x' }) })
  expect(JSON.stringify(succeed(node, 'GET sys/locked-users'))).toContain('"alias_identifiers":["ann"]')
})
