/** Requests that a careful client would not send: odd paths, headers, bodies and methods, and negative TTLs. */

import * as fc from 'fast-check'
import { oneOf, step, type Area } from './area.ts'

const SECRET = 'secret/data/${run}/x'
const METHOD = fc.constantFrom('GET', 'LIST', 'DELETE', 'POST')
const ENGINE = fc.constantFrom('${run}-kv1', 'cubbyhole/${run}', 'secret/data/${run}')
const ODD_NAME = fc.constantFrom('a/%2e%2e', 'a..b', 'a/%2e/b', 'a%2f%2fb', 'a//b', 'a/../b', 'd/?version=x')
const BODY = fc.constantFrom(
  '{"data":{}} x',
  '{"data":{"a":"}\\""}}{"b":1}',
  '{"data":{} x',
  '[] x',
  '{',
  '[]',
  ' ',
  'null',
)
const LOGIN = fc.constantFrom(
  'auth/${run}-up/login/ann',
  'auth/${run}-approle/login',
  'auth/${run}-approle/login?role_id=x',
)
const PATCHES = { 'content-type': 'application/merge-patch+json' }
const TTL = fc.constantFrom('-100', '-1h', '1h', 'system')

export const oddRequests: Area = {
  name: 'odd-requests',
  paths: {},
  opening: [
    step('POST', 'sys/mounts/${run}-kv1', { type: 'kv' }),
    step('POST', 'sys/auth/${run}-up', { type: 'userpass' }),
    step('POST', 'sys/auth/${run}-approle', { type: 'approle' }),
    step('POST', 'auth/${run}-approle/role/web', {
      role_id: 'web',
      bind_secret_id: false,
      token_bound_cidrs: '127.0.0.0/8',
    }),
  ],
  steps: oneOf(
    [
      4,
      fc
        .tuple(METHOD, ENGINE, ODD_NAME)
        .map(([method, engine, name]) =>
          step(method, `${engine}/${name}`, method === 'POST' ? { data: { a: 1 } } : undefined),
        ),
    ],
    [
      1,
      fc
        .tuple(METHOD, fc.constantFrom('sys', 'sys/', 'auth/token/accessors'))
        .map(([method, path]) => step(method, path)),
    ],
    [
      1,
      fc
        .constantFrom(null, {}, { a: 1 }, { a: null })
        .map((data) => step('PATCH', SECRET, { data }, { headers: PATCHES })),
    ],
    [2, BODY.map((raw) => step('POST', SECRET, undefined, { raw }))],
    [
      1,
      fc
        .tuple(fc.constantFrom(SECRET, 'sys/health'), fc.constantFrom('x', 'true', 'T', 'yes'))
        .map(([path, value]) => step('GET', path, undefined, { headers: { 'x-vault-policy-override': value } })),
    ],
    [2, fc.tuple(METHOD, LOGIN).map(([method, path]) => step(method, path, undefined, { token: null }))],
    [
      2,
      fc
        .tuple(fc.constantFrom('default_lease_ttl', 'max_lease_ttl'), TTL, fc.constantFrom('service', 'batch'))
        .map(([field, ttl, token_type]) => step('POST', 'sys/auth/${run}-approle/tune', { [field]: ttl, token_type })),
    ],
    [2, fc.constant(step('POST', 'auth/${run}-approle/login', { role_id: 'web' }, { token: null }))],
  ),
}
