/** Response wrapping: any response can be wrapped, looked up, unwrapped once, and wrapped again. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { fields, oneOf, step, type Area } from './area.ts'

const WRAPPED = fc.constantFrom('w', 'v')
const TTL = fc.oneof(
  { weight: 9, arbitrary: fc.constantFrom('60', '5m', '1h') },
  { weight: 1, arbitrary: fc.constantFrom('0', '-5', 'soon', '1h30') },
)
const save = (name: string): Record<string, string> => ({
  [name]: 'wrap_info.token',
  [`${name}_accessor`]: 'wrap_info.accessor',
})

/** Requests whose responses are wrapped, and some that have none to wrap. */
const SOURCES = fc.constantFrom<readonly [method: string, path: string, body?: JsonObject]>(
  ['GET', 'secret/data/${run}/x'],
  ['GET', 'secret/data/${run}/none'],
  ['LIST', 'secret/metadata/${run}'],
  ['POST', 'secret/data/${run}/x', { data: { color: 'red' } }],
  ['DELETE', 'secret/data/${run}/y'],
  ['POST', 'auth/token/create', { policies: ['${run}-p'], ttl: '1h' }],
  ['POST', 'auth/token/create', { policies: ['${run}-p'], type: 'batch', ttl: '1h' }],
  ['GET', 'sys/health'],
)
const DATA = fields({ color: fc.constantFrom<JsonObject[string]>('blue', 1, null, { inside: ['x'] }) })

/** The token itself, another one that names it in its body, or both at once. */
const opens = (kind: string): fc.Arbitrary<ReturnType<typeof step>> =>
  fc.tuple(WRAPPED, fc.constantFrom('self', 'both', 'root', 'user', 'none')).map(([name, who]) =>
    who === 'self'
      ? step('POST', `sys/wrapping/${kind}`, undefined, {
          token: name,
          ...(kind === 'rewrap' ? { save: save(name) } : {}),
        })
      : step(
          'POST',
          `sys/wrapping/${kind}`,
          { token: `\${${name}}` },
          {
            token: who === 'none' ? null : who === 'both' ? name : who,
            ...(kind === 'rewrap' ? { save: save(name) } : {}),
          },
        ),
  )

export const wrapping: Area = {
  name: 'wrapping',
  paths: { 'sys/wrapping': 'sys/wrapping' },
  bodies: { lookup: { token: '${w}' }, unwrap: { token: '${w}' }, rewrap: { token: '${w}' } },
  opening: [
    step('POST', 'secret/data/${run}/x', { data: { color: 'blue' } }),
    step('POST', 'sys/policies/acl/${run}-p', { policy: 'path "secret/*" { capabilities = ["read"] }' }),
    step('POST', 'auth/token/create', { policies: ['${run}-p'] }, { save: { user: 'auth.client_token' } }),
    step('GET', 'secret/data/${run}/x', undefined, { headers: { 'x-vault-wrap-ttl': '60' }, save: save('w') }),
  ],
  steps: oneOf(
    [
      6,
      fc
        .tuple(SOURCES, TTL, WRAPPED)
        .map(([[method, path, body], ttl, name]) =>
          step(method, path, body, { headers: { 'x-vault-wrap-ttl': ttl }, save: save(name) }),
        ),
    ],
    [
      3,
      fc
        .tuple(DATA, TTL, WRAPPED)
        .map(([body, ttl, name]) =>
          step('POST', 'sys/wrapping/wrap', body, { headers: { 'x-vault-wrap-ttl': ttl }, save: save(name) }),
        ),
    ],
    [1, DATA.map((body) => step('POST', 'sys/wrapping/wrap', body))],
    [5, opens('lookup')],
    [4, opens('unwrap')],
    [3, opens('rewrap')],
    [1, fc.constant(step('GET', 'sys/wrapping/lookup', undefined, { token: 'w' }))],
    [2, WRAPPED.map((name) => step('POST', 'auth/token/lookup-accessor', { accessor: `\${${name}_accessor}` }))],
    [1, WRAPPED.map((name) => step('POST', 'auth/token/revoke-accessor', { accessor: `\${${name}_accessor}` }))],
    [1, WRAPPED.map((name) => step('POST', 'auth/token/lookup', { token: `\${${name}}` }))],
    [1, WRAPPED.map((token) => step('GET', 'cubbyhole/response', undefined, { token }))],
    [1, WRAPPED.map((token) => step('GET', 'secret/data/${run}/x', undefined, { token }))],
    [
      1,
      fc.constantFrom('lookup', 'unwrap', 'rewrap').map((kind) => step('POST', `sys/wrapping/${kind}`, { token: 'x' })),
    ],
  ),
}
