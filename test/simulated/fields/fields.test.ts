/** Nothing is accepted and silently ignored: each declared field has an effect, or a mark that gives a warning. */

import { vaultRequest } from '@fourtwelve/protocol'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { entriesBelow, fieldsOf, readString, withoutEffect } from '@fourtwelve/vault-sdk'
import { expect, test } from 'vitest'
import { oneNode } from '../../../packages/vault/node/test/one-node.ts'
import { extendTimeout } from '../../kit/timeouts.ts'
import { findIdleFields } from './find-idle-fields.ts'
import { TOUR } from './tour.ts'

/** One unsealed node cannot try these. `vault-node/test/sys/seal/` and `vault-node/test/replication/` cover them. */
const OUT_OF_REACH = {
  'sys/init': 'secret_shares secret_threshold pgp_keys recovery_shares recovery_threshold',
  'sys/unseal': 'key reset',
  'sys/generate-recovery-token/attempt': 'otp pgp_key',
  'sys/generate-recovery-token/update': 'key nonce',
  'sys/replication/performance/secondary/update-primary': 'token primary_api_addr update_primary_addrs',
  'sys/replication/performance/primary/paths-filter/:id': 'mode paths',
}
/** The default version ignores these, as the real one does. `transit.test.ts` covers the versions that do not. */
const OF_LATER_VERSIONS = ['sign', 'verify'].map((action) => `transit/${action}/:name/:urlalgorithm? signature_context`)
/** Vault declares this field, and ignores it if the path has the group's name. */
const IGNORED_BY_VAULT = ['identity/group/name/:name* id']

test('every declared field has an effect, or is marked as having none', { timeout: extendTimeout(120_000) }, () => {
  const known = Object.entries(OUT_OF_REACH).flatMap(([path, names]) =>
    names.split(' ').map((name) => `${path} ${name}`),
  )
  const excused = [...known, ...OF_LATER_VERSIONS, ...IGNORED_BY_VAULT]
  const idle = findIdleFields(CATALOG, TOUR).filter(({ name }) => !excused.includes(name))
  const advice =
    'Show the effect with a step in test/simulated/fields/tour.ts, or declare the field with `withoutEffect`'
  expect(
    idle.map(({ name, reason }) => `${name} ${reason}`),
    advice,
  ).toEqual([])
})

test('the tour finds a field that is not read, one that is only shown, and a path that it lacks', () => {
  const fields = {
    used: readString,
    shown: readString,
    unread: readString,
    marked: withoutEffect(readString, { instead: 'x' }),
  }
  const things = entriesBelow('thing/')
  const paths = [
    ...things.paths({
      path: 'things/:name',
      fields,
      show: ({ shown }) => ({ shown }),
      write(context, name) {
        const { used = '', shown = '' } = fieldsOf(context.data, fields)
        return things.store(context, name, { used, shown })
      },
    }),
    {
      path: 'use',
      operations: {
        read: {
          on: 'any',
          handle(context) {
            const thing = things.named(context, 'a')
            return { kind: 'data', data: { used: thing.used, size: Object.keys({ ...thing }).length } }
          },
        },
      },
    },
    { path: 'new', fields: { color: readString }, operations: {} },
  ]
  const tour = [['POST sys/mounts/toy', { type: 'toy' }], ['POST toy/things/a'], ['GET toy/things/a'], ['GET toy/use']]
  const idle = findIdleFields({ auth: [], secret: [{ type: 'toy', paths: () => paths }] }, tour)
  expect(idle.filter(({ name }) => name.startsWith('toy/'))).toEqual([
    { name: 'toy/new color', reason: 'is not in the tour' },
    { name: 'toy/things/:name shown', reason: 'is only stored' },
    { name: 'toy/things/:name unread', reason: 'changes nothing' },
  ])
})

const DATABASE = { plugin_name: 'postgresql-database-plugin' }
const policyWith = (line) => ({ policy: `path "a" {\n  capabilities = ["read"]\n  ${line}\n}` })

test.each([
  [
    'database/config/c',
    { ...DATABASE, username_template: 'fixed' },
    'plugin_name, username_template',
    'user names have',
  ],
  ['database/config/c', { ...DATABASE, password_policy: 'long' }, 'plugin_name, password_policy', 'passwords have'],
  ['database/config/c', { ...DATABASE, password_policy: '' }, 'plugin_name', null],
  ['sys/policies/acl/p', policyWith('control_group = { ttl = "4h" }'), 'control_group', 'access needs no approval'],
  ['sys/policy/p', policyWith('mfa_methods = ["totp"]'), 'mfa_methods', 'access needs no second factor'],
  ['sys/policies/acl/p', policyWith('# mfa_methods = ["totp"]'), undefined, null],
  ['identity/oidc/key/k', { algorithm: 'ES256', rotation_period: '12h' }, 'rotation_period', 'the key rotates only'],
  ['identity/oidc/key/k', { algorithm: 'ES256', rotation_period: '24h' }, 'rotation_period', null],
  ['sys/mounts/m', { type: 'kv', seal_wrap: false, config: { force_no_cache: false } }, undefined, null],
  [
    'sys/mounts/m',
    { type: 'kv', seal_wrap: true, config: { force_no_cache: true } },
    'seal_wrap, force_no_cache',
    null,
  ],
])('%s with %j names %s in its header', (path, body, names, instead) => {
  const node = oneNode()
  node.ask('POST', 'sys/mounts/database', { type: 'database' })
  const reply = node.ask('POST', path, body)
  expect(reply.headers?.['X-Fourtwelve-No-Effect']).toBe(names)
  expect(reply).toMatchObject({ status: 204, body: null })
  expect(reply.headers?.['X-Fourtwelve-Warning']).toEqual(
    instead === null ? undefined : expect.stringMatching(`^not simulated: \\w+ has no effect: ${instead}`),
  )
})

test('a response that should be wrapped as a JWT says that it is not', () => {
  const node = oneNode()
  const request = { token: node.rootToken, wrapTtl: '1m', wrapsAsJwt: true }
  const { body } = node.send(vaultRequest('GET', 'sys/mounts', request))
  expect(body.wrap_info.token).toMatch(/^hvs\./)
  expect(body.warnings).toEqual(['not simulated: X-Vault-Wrap-Format has no effect: a wrapping token is never a JWT'])
})
