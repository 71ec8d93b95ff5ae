import fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../../test/kit/random-runs.ts'
import { tokenStore } from '../../dist/auth/token/token-store.js'
import type { Mount } from '../../dist/mounts/mount.js'
import { namespaceSystem } from '../../dist/router/system.js'
import { oneNode } from '../one-node.ts'
import { textAt } from '../reply-parts.ts'
import { CONNECTION } from '../../../plugins/test/secrets/database/database-mount.ts'

/** The paths come from the router's tables, so that a new one with such a field is tested at once. */
const PATHS = Object.entries({ 'auth/token/': tokenStore, 'sys/': namespaceSystem }).flatMap(([at, backend]) => {
  const { fixed, patterns } = backend.paths({} as Mount)
  return [...fixed.values(), ...patterns.map(({ spec }) => spec)]
    .filter(({ fields = {} }) => ['token', 'accessor', 'lease_id', 'prefix'].some((name) => name in fields))
    // A wrapping token opens for whoever has it, and the others ignore the field.
    .filter(({ path, wrappingToken }) => wrappingToken !== true && !path.endsWith('-self'))
    .map(({ path }) => at + path)
})

const NAMESPACES = ['', 'a/', 'ab/', 'a/c/']
const node = oneNode()
const allow = (path: string) => `path "${path}" { capabilities = ["create", "read", "update", "sudo"] }\n`
for (const path of ['sys/namespaces/a', 'sys/namespaces/ab', 'a/sys/namespaces/c']) node.ask('POST', path)
for (const at of NAMESPACES) {
  node.ask('POST', `${at}sys/policies/acl/all`, { policy: allow('*') })
  node.ask('POST', `${at}sys/policies/acl/own`, { policy: allow('auth/*') + allow('sys/*') })
  node.ask('POST', `${at}sys/mounts/database`, { type: 'database' })
  node.ask('POST', `${at}database/config/db`, CONNECTION)
  node.ask('POST', `${at}database/roles/app`, { db_name: 'db', default_ttl: '1h' })
  node.ask('POST', `${at}sys/auth/userpass`, { type: 'userpass' })
}

function createToken(at: string, policy: string) {
  const reply = node.ask('POST', `${at}auth/token/create`, { policies: [policy], ttl: '1h' })
  return { token: textAt(reply, 'auth.client_token'), accessor: textAt(reply, 'auth.accessor') }
}
const createLease = (at: string) => textAt(node.ask('GET', `${at}database/creds/app`), 'lease_id')

test('the paths are found', () => {
  expect(PATHS.length).toBeGreaterThanOrEqual(22)
})

test.each(PATHS)('%s reaches only the namespaces that the policies name', (path) => {
  const namespace = fc.constantFrom(...NAMESPACES)
  fc.assert(
    fc.property(namespace, namespace, fc.constantFrom('all', 'own'), fc.boolean(), (home, owner, policy, staysHome) => {
      const { token } = createToken(home, policy)
      const lease = createLease(owner)
      const body = path.includes(':') ? {} : { ...createToken(owner, 'default'), lease_id: lease, paths: ['a'] }
      const before = node.state.localIndex
      const { status } = node.ask('POST', (staysHome ? home : owner) + path.replace(/:.*/, lease), body, token)
      const isAllowed = policy === 'all' ? owner.startsWith(home) : owner === home
      expect(isAllowed ? [200, 204] : [403]).toContain(status)
      expect(node.state.localIndex > before).toBe(isAllowed && /renew|revoke/.test(path))
    }),
    {
      numRuns: leaveRunsToCi(30),
      examples: [
        ['a/', 'ab/', 'all', true],
        ['a/', '', 'all', true],
        ['a/', 'a/c/', 'own', true],
      ],
    },
  )
})

test('a lease has no second id that begins with its namespace', () => {
  const lease_id = `a/${createLease('a/').replace(/\.\w+$/, '')}`
  expect(node.ask('POST', 'sys/leases/lookup', { lease_id }, createToken('', 'own').token).status).toBe(400)
})

test('a token that is sent as a number is protected, too', () => {
  expect(node.ask('POST', 'auth/token/create', { id: '123' }).status).toBe(200)
  expect(node.ask('POST', 'a/auth/token/revoke', { token: 123 }, createToken('a/', 'all').token).status).toBe(403)
})

test.each(['entity', 'group'])('the accessor of a mount in another namespace names no %s alias', (kind) => {
  const mount_accessor = textAt(node.ask('GET', 'ab/sys/auth'), 'data.userpass/.accessor')
  const create = (at: string) => node.ask('POST', `${at}identity/${kind}-alias`, { name: 'ann', mount_accessor }).status
  const find = (at: string) =>
    node.ask('POST', `${at}identity/lookup/${kind}`, { alias_name: 'ann', alias_mount_accessor: mount_accessor }).status
  expect([create('a/'), create('ab/'), find('a/'), find('ab/')]).toEqual([403, 200, 204, 200])
})

test.each(NAMESPACES)('the paths of a token itself work from the namespace "%s"', (at) => {
  const { token } = createToken('a/', 'default')
  const ask = (method: 'GET' | 'POST', action: string) =>
    node.ask(method, `${at}auth/token/${action}-self`, {}, token).status
  expect([ask('GET', 'lookup'), ask('POST', 'renew'), ask('POST', 'revoke'), ask('GET', 'lookup')]).toEqual([
    200, 200, 204, 403,
  ])
})

test.each(['', 'ab/'])('a request to "%s" moves into the namespace of its token or lease', (at) => {
  const { token } = createToken('a/', 'own')
  const body = { ...createToken('a/', 'default'), lease_id: createLease('a/'), paths: ['a'] }
  const ask = (path: string) => node.ask('POST', at + path, body, token).status
  expect(['auth/token/lookup-accessor', 'sys/capabilities', 'sys/renew'].map(ask)).toEqual([403, 403, 403])
  for (const mount of ['auth/token/', 'sys/leases/'])
    expect(['lookup', 'renew', 'revoke', 'revoke'].map((action) => ask(mount + action))).toEqual([200, 200, 204, 204])
})
