/** Namespaces: by header and by path, with mounts, policies and tokens in them. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import type { Step } from '../sequence.ts'
import { oneOf, step, type Area } from './area.ts'

/** Below the root, and one inside the other. */
const PARENT = '${run}-ns'
const OTHER = '${run}-other'
const NAMESPACE = fc.constantFrom(PARENT, `${PARENT}/inner`)
const CUSTOM = fc.constantFrom<JsonObject>({}, { custom_metadata: { team: 'core' } }, { custom_metadata: 'x' })

/** The same request in a namespace: named by a header, or in front of the path. */
const inside = (steps: fc.Arbitrary<Step>): fc.Arbitrary<Step> =>
  fc.tuple(steps, NAMESPACE, fc.boolean()).map(([{ request, save }, namespace, byHeader]) => {
    const sent = byHeader
      ? { ...request, headers: { ...request.headers, 'x-vault-namespace': namespace } }
      : { ...request, path: `${namespace}/${request.path}` }
    return save === undefined ? { request: sent } : { request: sent, save }
  })

/** As the root namespace names them. */
const MOUNTS = fc.constantFrom(`${PARENT}/kv`, `${OTHER}/kv`, '${run}-kv', `${PARENT}/sys`, `${PARENT}/auth/token`)
const TOKEN = fc.constantFrom('root', 'root', 'member')
const KV = { type: 'kv', options: { version: '1' } }
const MEMBER = { member: 'auth.client_token', member_accessor: 'auth.accessor' }

export const namespaces: Area = {
  name: 'namespaces',
  paths: { 'sys/namespaces': 'sys/namespaces' },
  opening: [
    step('POST', `sys/namespaces/${PARENT}`),
    step('POST', `sys/namespaces/${OTHER}`),
    step('POST', 'sys/mounts/kv', KV, { headers: { 'x-vault-namespace': PARENT } }),
    step('POST', `${PARENT}/sys/policies/acl/all`, {
      policy: 'path "*" { capabilities = ["create", "read", "update", "delete", "list"] }',
    }),
    step('POST', `${PARENT}/auth/token/create`, { policies: ['all'] }, { save: MEMBER }),
  ],
  steps: oneOf(
    [2, CUSTOM.map((body) => step('POST', `sys/namespaces/${PARENT}`, body))],
    [2, fc.constant(step('POST', 'sys/namespaces/inner', undefined, { headers: { 'x-vault-namespace': PARENT } }))],
    [2, fc.constantFrom(PARENT, 'none', 'root', 'a/b').map((name) => step('GET', `sys/namespaces/${name}`))],
    [1, fc.constantFrom('none', `${PARENT}/inner`).map((name) => step('DELETE', `sys/namespaces/${name}`))],
    [1, fc.constant(step('LIST', 'sys/namespaces', undefined, { headers: { 'x-vault-namespace': PARENT } }))],
    [2, inside(fc.constant(step('POST', 'sys/mounts/kv', KV)))],
    [
      8,
      inside(
        fc
          .tuple(fc.constantFrom('GET', 'POST', 'POST', 'DELETE', 'LIST'), fc.constantFrom('x', 'y'), TOKEN)
          .map(([method, name, token]) =>
            step(method, method === 'LIST' ? 'kv/' : `kv/${name}`, method === 'POST' ? { color: name } : undefined, {
              token,
            }),
          ),
      ),
    ],
    [4, inside(TOKEN.map((token) => step('GET', 'auth/token/lookup-self', undefined, { token })))],
    [
      2,
      inside(
        TOKEN.map((token) =>
          step('POST', 'auth/token/create', { policies: ['all'], ttl: '1h' }, { token, save: MEMBER }),
        ),
      ),
    ],
    [2, inside(fc.constant(step('POST', 'auth/token/lookup-accessor', { accessor: '${member_accessor}' })))],
    [2, inside(TOKEN.map((token) => step('POST', 'sys/capabilities-self', { path: 'kv/x' }, { token })))],
    [2, inside(fc.constantFrom('sys/mounts', 'sys/auth', 'sys/policies/acl/all').map((path) => step('GET', path)))],
    // These requests move into the namespace of the token.
    [
      6,
      fc
        .tuple(
          fc.constantFrom('', `${OTHER}/`),
          fc.constantFrom('lookup', 'lookup', 'renew', 'renew', 'revoke'),
          fc.boolean(),
        )
        .map(([at, action, isSelf]) =>
          step('POST', `${at}auth/token/${action}${isSelf ? '-self' : ''}`, isSelf ? {} : { token: '${member}' }, {
            token: 'member',
          }),
        ),
    ],
    // From the namespace above.
    [
      3,
      fc
        .tuple(fc.constantFrom('GET', 'DELETE'), fc.constantFrom('kv', 'sys', 'auth/token', 'none', 'inner/kv'))
        .map(([method, name]) => step(method, `sys/mounts/${PARENT}/${name}`)),
    ],
    [
      3,
      fc
        .tuple(MOUNTS, MOUNTS)
        .filter(([from, to]) => from !== to)
        .map(([from, to]) => step('POST', 'sys/remount', { from, to })),
    ],
    [
      2,
      fc
        .constantFrom(['LIST', 'lookup'], ['POST', 'revoke-prefix'])
        .map(([method = '', action = '']) => step(method, `sys/leases/${action}/${PARENT}/auth/token/create`)),
    ],
    [1, inside(fc.constantFrom('sys/health', 'sys/seal-status', 'sys/none').map((path) => step('GET', path)))],
  ),
}
