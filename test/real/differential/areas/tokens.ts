/** Tokens: create, look up, renew, revoke, by id and by accessor. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const TOKENS = ['a', 'b', 'c'] as const
const SAVED = fc.constantFrom(...TOKENS)

const save = (name: string): Record<string, string> => ({
  [name]: 'auth.client_token',
  [`${name}_accessor`]: 'auth.accessor',
})

const FIELDS = fields({
  policies: fc.constantFrom<JsonObject[string]>(['${run}-p'], ['default'], 'default', ['root'], []),
  ttl: DURATION,
  explicit_max_ttl: DURATION,
  num_uses: fc.constantFrom(0, 1, 2, 5, '3', 'many', -1),
  renewable: FLAG,
  no_parent: FLAG,
  no_default_policy: FLAG,
  display_name: fc.constantFrom('ci', 'a b/c', ''),
  meta: fc.constantFrom<JsonObject[string]>({ team: 'core' }, {}, ['team=core'], 'team=core', { team: 1 }),
})
const BODY = fc.oneof(
  { weight: 10, arbitrary: FIELDS },
  { weight: 3, arbitrary: fc.tuple(FIELDS, DURATION).map(([body, period]) => ({ ...body, period })) },
  { weight: 3, arbitrary: FIELDS.map((body) => ({ policies: ['${run}-p'], ...body, type: 'batch' })) },
  {
    weight: 1,
    arbitrary: fc
      .tuple(FIELDS, fc.constantFrom('service', 'default', '', 'other'))
      .map(([body, type]) => ({ ...body, type })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom<JsonObject>(
      { lease: '1h' },
      { id: 'custom-${run}' },
      { id: 's.custom-${run}' },
      { colour: 'blue' },
      { entity_alias: 'x' },
    ),
  },
)
/** A body that most often succeeds, so that there are tokens to work with. */
const SIMPLE = fc.constantFrom<JsonObject>(
  {},
  { policies: ['${run}-p'], ttl: '1h' },
  { policies: ['${run}-p'], num_uses: 3 },
  { policies: ['${run}-p'], type: 'batch', ttl: '1h' },
)

const CREATOR = fc.oneof({ weight: 4, arbitrary: fc.constant('root') }, { weight: 2, arbitrary: SAVED })
const INCREMENT = fc.oneof(
  { weight: 1, arbitrary: fc.constant<JsonObject>({}) },
  { weight: 1, arbitrary: DURATION.map((increment): JsonObject => ({ increment })) },
)

const POLICY = `
path "auth/token/*" { capabilities = ["create", "read", "update", "list", "sudo"] }
path "secret/data/\${run}/*" { capabilities = ["create", "read", "update"] }
`

export const tokens: Area = {
  name: 'tokens',
  paths: { 'auth/token/': 'auth/token/' },
  bodies: {
    lookup: { token: '${a}' },
    revoke: { token: '${a}' },
    'revoke-orphan': { token: '${a}' },
    renew: { token: '${a}' },
    '-accessor': { accessor: '${a_accessor}' },
  },
  values: { id: ['custom-${run}', ''] },
  tokens: { '-self': 'a' },
  opening: [
    step('POST', 'sys/policies/acl/${run}-p', { policy: POLICY }),
    step('POST', 'auth/token/create', { policies: ['${run}-p'], ttl: '1h' }, { save: save('a') }),
  ],
  steps: oneOf(
    [
      6,
      fc
        .tuple(BODY, CREATOR, SAVED)
        .map(([body, token, name]) => step('POST', 'auth/token/create', body, { token, save: save(name) })),
    ],
    [
      4,
      fc
        .tuple(SIMPLE, CREATOR, SAVED)
        .map(([body, token, name]) => step('POST', 'auth/token/create', body, { token, save: save(name) })),
    ],
    [
      2,
      fc
        .tuple(BODY, CREATOR, SAVED)
        .map(([body, token, name]) => step('POST', 'auth/token/create-orphan', body, { token, save: save(name) })),
    ],
    [4, SAVED.map((token) => step('GET', 'auth/token/lookup-self', undefined, { token }))],
    [
      4,
      fc
        .tuple(SAVED, CREATOR)
        .map(([name, token]) => step('POST', 'auth/token/lookup', { token: `\${${name}}` }, { token })),
    ],
    [4, SAVED.map((name) => step('POST', 'auth/token/lookup-accessor', { accessor: `\${${name}_accessor}` }))],
    [3, fc.tuple(SAVED, INCREMENT).map(([token, body]) => step('POST', 'auth/token/renew-self', body, { token }))],
    [
      3,
      fc
        .tuple(SAVED, INCREMENT)
        .map(([name, body]) => step('POST', 'auth/token/renew', { token: `\${${name}}`, ...body })),
    ],
    [
      2,
      fc
        .tuple(SAVED, INCREMENT)
        .map(([name, body]) =>
          step('POST', 'auth/token/renew-accessor', { accessor: `\${${name}_accessor}`, ...body }),
        ),
    ],
    [1, SAVED.map((token) => step('POST', 'auth/token/revoke-self', undefined, { token }))],
    [
      1,
      fc
        .tuple(fc.constantFrom('revoke', 'revoke-orphan'), SAVED)
        .map(([kind, name]) => step('POST', `auth/token/${kind}`, { token: `\${${name}}` })),
    ],
    [1, SAVED.map((name) => step('POST', 'auth/token/revoke-accessor', { accessor: `\${${name}_accessor}` }))],
    [3, SAVED.map((token) => step('POST', 'secret/data/${run}/x', { data: { by: token } }, { token }))],
    [2, SAVED.map((token) => step('GET', 'secret/data/${run}/x', undefined, { token }))],
    [2, SAVED.map((token) => step('POST', 'cubbyhole/x', { by: token }, { token }))],
    [2, SAVED.map((token) => step('GET', 'cubbyhole/x', undefined, { token }))],
    [1, SAVED.map((token) => step('POST', 'sys/capabilities-self', { path: 'secret/data/${run}/x' }, { token }))],
    [
      1,
      SAVED.map((name) =>
        step('POST', 'sys/capabilities-accessor', { path: 'secret/data/${run}/x', accessor: `\${${name}_accessor}` }),
      ),
    ],
    [
      1,
      fc
        .constantFrom(
          'lookup',
          'renew',
          'revoke',
          'lookup-accessor',
          'renew-accessor',
          'revoke-accessor',
          'revoke-orphan',
        )
        .chain((kind) =>
          fc
            .constantFrom<JsonObject>({}, { token: 'x' }, { accessor: 'x' }, { token: '${unknown}' })
            .map((body) => step('POST', `auth/token/${kind}`, body)),
        ),
    ],
    [
      1,
      fc
        .tuple(
          fc.constantFrom('GET', 'LIST', 'DELETE'),
          fc.constantFrom('lookup', 'create', 'renew-self', 'none', 'create-orphan', 'tidy'),
        )
        .map(([method, path]) => step(method, `auth/token/${path}`)),
    ],
  ),
}
