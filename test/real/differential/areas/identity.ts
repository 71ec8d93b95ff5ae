/** Entities, their aliases and groups, and what users and tokens may do through them. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { fields, FLAG, oneOf, step, type Area } from './area.ts'

const ENTITY = fc.constantFrom('e', 'f')
const GROUP = fc.constantFrom('g', 'h')
const POLICIES = fc.constantFrom<JsonObject[string]>(['${run}-p'], '${run}-p,other', [], ['root'], ['default'])
const METADATA = fc.constantFrom<JsonObject[string]>({ team: 'core' }, 'team=core', ['team=core', 'a=b'], {}, { a: 1 })
const MEMBERS = fc.constantFrom<JsonObject[string]>('${e}', ['${e}', '${f}'], [], ['none'])

const ENTITY_BODY = fields({ policies: POLICIES, metadata: METADATA, disabled: FLAG })
const GROUP_BODY = fields({
  policies: POLICIES,
  metadata: METADATA,
  member_entity_ids: MEMBERS,
  member_group_ids: fc.constantFrom<JsonObject[string]>('${g}', ['${h}'], []),
  type: fc.constantFrom('internal', 'external', 'other'),
})
const nameOf = (short: string): string => `\${run}-${short}`
const saved = (name: string): { readonly save: Record<string, string> } => ({ save: { [name]: 'data.id' } })
const LOGIN = { token: null, save: { user: 'auth.client_token', userEntity: 'auth.entity_id' } }

const entityPaths = ENTITY.chain((name) =>
  fc.constantFrom(`identity/entity/id/\${${name}}`, `identity/entity/name/${nameOf(name)}`),
)
const groupPaths = GROUP.chain((name) =>
  fc.constantFrom(`identity/group/id/\${${name}}`, `identity/group/name/${nameOf(name)}`),
)

const ALIAS: JsonObject = { name: 'cat', canonical_id: '${e}', mount_accessor: '${mount}' }
const GROUP_ALIAS: JsonObject = { name: 'ops', canonical_id: '${external}', mount_accessor: '${mount}' }

export const identity: Area = {
  name: 'identity',
  paths: { 'identity/': 'identity/' },
  parameters: {
    'entity/id/:id': ['${e}'],
    'entity/name/:name': [nameOf('e'), nameOf('f')],
    'group/id/:id': ['${g}'],
    'group/name/:name': [nameOf('g'), nameOf('h')],
    'entity-alias/id/:id': ['${alias}'],
    'group-alias/id/:id': ['${groupAlias}'],
  },
  bodies: {
    'identity/entity-alias': ALIAS,
    'identity/group-alias': GROUP_ALIAS,
    'identity/entity': { name: nameOf('f') },
    'identity/group': { name: nameOf('h') },
    'batch-delete': { entity_ids: ['${e}'] },
  },
  values: { mount_accessor: ['${mount}', 'none', ''], canonical_id: ['${e}', '${external}', 'none'] },
  opening: [
    step('POST', 'sys/policies/acl/${run}-p', { policy: 'path "secret/data/${run}/*" { capabilities = ["read"] }' }),
    step('POST', 'sys/auth/${run}-up', { type: 'userpass' }),
    step('GET', 'sys/auth/${run}-up', undefined, { save: { mount: 'data.accessor' } }),
    step('POST', 'auth/${run}-up/users/ann', { password: 'pw' }),
    step('POST', 'identity/entity', { name: nameOf('e') }, saved('e')),
    step('POST', 'identity/group', { name: nameOf('g') }, saved('g')),
    step('POST', 'identity/entity-alias', ALIAS, saved('alias')),
    step('POST', 'identity/group', { name: nameOf('external'), type: 'external' }, saved('external')),
    step('POST', 'identity/group-alias', GROUP_ALIAS, saved('groupAlias')),
  ],
  steps: oneOf(
    [
      4,
      fc
        .tuple(ENTITY, ENTITY_BODY)
        .map(([name, body]) => step('POST', 'identity/entity', { name: nameOf(name), ...body }, saved(name))),
    ],
    [2, fc.tuple(entityPaths, ENTITY_BODY).map(([path, body]) => step('POST', path, body))],
    [5, entityPaths.map((path) => step('GET', path))],
    [1, entityPaths.map((path) => step('DELETE', path))],
    [
      4,
      fc
        .tuple(ENTITY, fc.constantFrom('ann', 'bob'))
        .map(([entity, name]) =>
          step(
            'POST',
            'identity/entity-alias',
            { name, canonical_id: `\${${entity}}`, mount_accessor: '${mount}' },
            saved('alias'),
          ),
        ),
    ],
    [2, fc.constantFrom('GET', 'GET', 'DELETE').map((method) => step(method, 'identity/entity-alias/id/${alias}'))],
    [
      3,
      fc
        .tuple(GROUP, GROUP_BODY)
        .map(([name, body]) => step('POST', 'identity/group', { name: nameOf(name), ...body }, saved(name))),
    ],
    [2, fc.tuple(groupPaths, GROUP_BODY).map(([path, body]) => step('POST', path, body))],
    [4, groupPaths.map((path) => step('GET', path))],
    [1, groupPaths.map((path) => step('DELETE', path))],
    [
      4,
      fc
        .constantFrom('ann', 'ann', 'bob')
        .map((name) => step('POST', `auth/\${run}-up/login/${name}`, { password: 'pw' }, LOGIN)),
    ],
    [3, fc.constant(step('GET', 'auth/token/lookup-self', undefined, { token: 'user' }))],
    [2, fc.constant(step('POST', 'sys/capabilities-self', { path: 'secret/data/${run}/x' }, { token: 'user' }))],
    [2, fc.constant(step('GET', 'identity/entity/id/${userEntity}'))],
    [
      3,
      fc
        .constantFrom<JsonObject>(
          { id: '${e}' },
          { name: nameOf('e') },
          { alias_id: '${alias}' },
          { alias_name: 'ann', alias_mount_accessor: '${mount}' },
          { alias_name: 'ann' },
          {},
          { name: 'none' },
        )
        .map((body) => step('POST', 'identity/lookup/entity', body)),
    ],
    [
      1,
      fc
        .constantFrom<JsonObject>({ id: '${g}' }, { name: nameOf('g') }, {})
        .map((body) => step('POST', 'identity/lookup/group', body)),
    ],
    [1, fc.constant(step('POST', 'identity/entity/merge', { from_entity_ids: ['${f}'], to_entity_id: '${e}' }))],
  ),
}
