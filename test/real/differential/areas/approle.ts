/** AppRole at a mount of the sequence: two roles with all their settings, secret ids, logins. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const MOUNT = 'auth/${run}-approle'
const ROLE = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom('web', 'job') },
  { weight: 1, arbitrary: fc.constantFrom('none', 'WEB', '-x') },
)
const COUNT = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom(0, 1, 2, '3') },
  { weight: 1, arbitrary: fc.constantFrom<JsonObject[string]>(-1, 'x', null) },
)
const CIDRS = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom<JsonObject[string]>('127.0.0.0/8', ['127.0.0.1/32', '10.0.0.0/8'], []) },
  { weight: 1, arbitrary: fc.constantFrom<JsonObject[string]>('10.0.0.0/8', '127.0.0.1', 'x', '::1/128', null) },
)
const POLICIES = fc.constantFrom<JsonObject[string]>('dev', 'dev,ops', ['ops', 'Dev'], [], 'root')
const ROLE_ID = fc.constantFrom('${run}-web', '${run}-job')

/** Of a role, each with its own path below it. */
const SETTINGS: Readonly<Record<string, fc.Arbitrary<JsonObject[string]>>> = {
  policies: POLICIES,
  period: DURATION,
  secret_id_num_uses: COUNT,
  secret_id_ttl: DURATION,
  secret_id_bound_cidrs: CIDRS,
  bound_cidr_list: CIDRS,
  token_bound_cidrs: CIDRS,
  token_num_uses: COUNT,
  token_ttl: DURATION,
  token_max_ttl: DURATION,
}
const PARAMETERS = fields({
  ...SETTINGS,
  bind_secret_id: FLAG,
  local_secret_ids: FLAG,
  token_policies: POLICIES,
  token_period: DURATION,
  token_type: fc.constantFrom('service', 'batch', 'default', 'default-service', 'other'),
})
const SECRET_ID = fields({
  metadata: fc.constantFrom<JsonObject[string]>('{"team":"core"}', 'team=core,size=2', 'team', '', '=x'),
  cidr_list: CIDRS,
  token_bound_cidrs: CIDRS,
  num_uses: COUNT,
  ttl: DURATION,
})
const CUSTOM = fc.constantFrom('one', 'two')

const settings = fc
  .tuple(ROLE, fc.constantFrom(...Object.keys(SETTINGS)), fc.constantFrom('GET', 'GET', 'POST', 'POST', 'DELETE'))
  .chain(([role, field, method]) =>
    fields({ [field]: SETTINGS[field] ?? COUNT }).map((body) =>
      step(method, `${MOUNT}/role/${role}/${field.replaceAll('_', '-')}`, method === 'POST' ? body : undefined),
    ),
  )

export const approle: Area = {
  name: 'approle',
  paths: { 'auth/approle': MOUNT },
  parameters: { ':role_name': ['web', 'job'] },
  bodies: {
    login: { role_id: '${run}-web', secret_id: 'one' },
    'secret-id/lookup': { secret_id: 'one' },
    'secret-id/destroy': { secret_id: 'one' },
    'accessor/lookup': { secret_id_accessor: '${accessor}' },
    'accessor/destroy': { secret_id_accessor: '${accessor}' },
    'secret-id/destroy?': { secret_id: 'one' },
    'accessor/destroy?': { secret_id_accessor: '${accessor}' },
    'custom-secret-id': { secret_id: 'three' },
  },
  opening: [
    step('POST', 'sys/auth/${run}-approle', { type: 'approle' }),
    step('POST', `${MOUNT}/role/web`, { token_policies: 'dev', token_ttl: '20m', role_id: '${run}-web' }),
    step('POST', `${MOUNT}/role/job`, { token_type: 'batch', secret_id_num_uses: 3, role_id: '${run}-job' }),
    step(
      'POST',
      `${MOUNT}/role/web/custom-secret-id`,
      { secret_id: 'one' },
      { save: { accessor: 'data.secret_id_accessor' } },
    ),
    step('POST', `${MOUNT}/role/job/custom-secret-id`, { secret_id: 'two', metadata: '{"team":"core"}' }),
  ],
  steps: oneOf(
    [4, fc.tuple(ROLE, PARAMETERS).map(([role, body]) => step('POST', `${MOUNT}/role/${role}`, body))],
    [4, ROLE.map((role) => step('GET', `${MOUNT}/role/${role}`))],
    [1, ROLE.map((role) => step('DELETE', `${MOUNT}/role/${role}`))],
    [1, fc.constantFrom('LIST', 'GET').map((method) => step(method, `${MOUNT}/role`))],
    [10, settings],
    [
      2,
      fc
        .tuple(ROLE, fc.option(fc.constantFrom('${run}-web', '${run}-job', '')))
        .map(([role, id]) =>
          step(id === null ? 'GET' : 'POST', `${MOUNT}/role/${role}/role-id`, { role_id: id ?? '' }),
        ),
    ],
    [
      5,
      fc
        .tuple(ROLE, CUSTOM, SECRET_ID)
        .map(([role, secret_id, body]) =>
          step('POST', `${MOUNT}/role/${role}/custom-secret-id`, { ...body, secret_id }),
        ),
    ],
    [
      3,
      fc.tuple(ROLE, SECRET_ID).map(([role, body]) =>
        step('POST', `${MOUNT}/role/${role}/secret-id`, body, {
          save: { secretId: 'data.secret_id', accessor: 'data.secret_id_accessor' },
        }),
      ),
    ],
    [1, ROLE.map((role) => step('LIST', `${MOUNT}/role/${role}/secret-id`))],
    [
      4,
      fc
        .tuple(ROLE, fc.constantFrom('lookup', 'lookup', 'destroy'), fc.constantFrom('one', 'two', '${secretId}', ''))
        .map(([role, what, secret_id]) => step('POST', `${MOUNT}/role/${role}/secret-id/${what}`, { secret_id })),
    ],
    [
      3,
      fc
        .tuple(ROLE, fc.constantFrom('lookup', 'lookup', 'destroy'), fc.constantFrom('${accessor}', '${accessor}', 'x'))
        .map(([role, what, secret_id_accessor]) =>
          step('POST', `${MOUNT}/role/${role}/secret-id-accessor/${what}`, { secret_id_accessor }),
        ),
    ],
    [
      10,
      fc
        .tuple(ROLE_ID, fc.constantFrom('one', 'two', '${secretId}', 'x'))
        .map(([role_id, secret_id]) =>
          step(
            'POST',
            `${MOUNT}/login`,
            { role_id, secret_id },
            { token: null, save: { web: 'auth.client_token', webEntity: 'auth.entity_id' } },
          ),
        ),
    ],
    [3, fc.constant(step('GET', 'auth/token/lookup-self', undefined, { token: 'web' }))],
    [1, fc.constant(step('GET', 'identity/entity/id/${webEntity}'))],
    [2, fc.constant(step('POST', 'auth/token/renew-self', undefined, { token: 'web' }))],
    [1, fc.constantFrom('POST', 'GET').map((method) => step(method, `${MOUNT}/tidy/secret-id`))],
  ),
}
