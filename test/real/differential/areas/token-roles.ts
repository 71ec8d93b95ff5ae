/** Token roles, and tokens that are created by them. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const ROLE = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom('${run}-a', '${run}-B') },
  { weight: 1, arbitrary: fc.constantFrom('${run}-none', '-x') },
)
const POLICIES = fc.constantFrom<JsonObject[string]>('dev', ['ops', 'Dev'], 'default', [], 'root')
const GLOBS = fc.constantFrom<JsonObject[string]>('d*', ['*p*', 'de*ult'], [])
const CIDRS = fc.constantFrom<JsonObject[string]>('127.0.0.0/8', ['127.0.0.1/32'], '10.0.0.0/8', [], 'x')
const COUNT = fc.constantFrom(0, 2, 5, -1)

const SETTINGS = fields({
  allowed_policies: POLICIES,
  allowed_policies_glob: GLOBS,
  disallowed_policies: POLICIES,
  disallowed_policies_glob: GLOBS,
  allowed_entity_aliases: fc.constantFrom<JsonObject[string]>(['Ann', 'web-*'], []),
  orphan: FLAG,
  renewable: FLAG,
  path_suffix: fc.constantFrom('', 'rev1', 'a b', 'x..y'),
  token_type: fc.constantFrom('service', 'batch', 'default-service', 'default-batch', 'default'),
  token_no_default_policy: FLAG,
  token_num_uses: COUNT,
  token_period: DURATION,
  period: DURATION,
  token_explicit_max_ttl: DURATION,
  explicit_max_ttl: DURATION,
  token_bound_cidrs: CIDRS,
  bound_cidrs: CIDRS,
})
/** With more, most roles are invalid. */
const FEW = SETTINGS.map((all): JsonObject => Object.fromEntries(Object.entries(all).slice(0, 3)))

const REQUEST = fields({
  policies: fc.constantFrom<JsonObject[string]>(['dev'], ['ops', 'default'], ['default'], []),
  type: fc.constantFrom('service', 'batch'),
  ttl: DURATION,
  period: DURATION,
  explicit_max_ttl: DURATION,
  num_uses: COUNT,
  no_parent: FLAG,
  no_default_policy: FLAG,
  renewable: FLAG,
  entity_alias: fc.constantFrom('ann', 'Web-1', 'bob'),
}).map((all): JsonObject => Object.fromEntries(Object.entries(all).slice(0, 3)))

const SAVED = { save: { made: 'auth.client_token', made_accessor: 'auth.accessor' } }

export const tokenRoles: Area = {
  name: 'token-roles',
  paths: { 'auth/token/roles': 'auth/token/roles', 'auth/token/create/': 'auth/token/create/' },
  parameters: { ':role_name': ['${run}-a', '${run}-B'] },
  values: { id: [''] },
  opening: [
    step('POST', 'auth/token/roles/${run}-a', { allowed_policies: 'dev,default' }),
    step('POST', 'auth/token/roles/${run}-B', { orphan: true, token_period: '1h', path_suffix: 'rev1' }),
  ],
  steps: oneOf(
    [6, fc.tuple(ROLE, fc.oneof(FEW, SETTINGS)).map(([role, body]) => step('POST', `auth/token/roles/${role}`, body))],
    [5, ROLE.map((role) => step('GET', `auth/token/roles/${role}`))],
    [1, ROLE.map((role) => step('DELETE', `auth/token/roles/${role}`))],
    [10, fc.tuple(ROLE, REQUEST).map(([role, body]) => step('POST', `auth/token/create/${role}`, body, SAVED))],
    [4, fc.constant(step('GET', 'auth/token/lookup-self', undefined, { token: 'made' }))],
    [3, fc.constant(step('POST', 'auth/token/lookup-accessor', { accessor: '${made_accessor}' }))],
    [3, fc.constant(step('POST', 'auth/token/renew', { token: '${made}' }))],
  ),
}
